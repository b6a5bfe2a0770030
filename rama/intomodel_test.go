package rama_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

type intoLeaf struct {
	ZipCode, HomeTown string
	Local             string `rama:"-"`
	hidden            string
}

type intoTarget struct {
	UserName, MailAddress string
	PostalAddress         intoLeaf
	OtherAddress          *intoLeaf
	Local                 string `rama:"-"`
	hidden                string
}

func presetTarget() intoTarget {
	leaf := intoLeaf{"old", "old", "local", "hidden"}
	return intoTarget{"old", "old", leaf, new(leaf), "local", "hidden"}
}

// intoCase is a generated value, with the model's result for a destination.
type intoCase struct {
	value  any
	schema Schema
	fails  bool
	// misfit is set if one of the keys has a value that does not fit. That rejects a loose match of the whole value.
	misfit bool
}

// generateInto generates a value for the struct want, which holds the destination before the call, and changes want to
// the expected result. The source is "map", "fixed" or "record".
func generateInto(rng *rand.Rand, source string, want reflect.Value) (c intoCase) {
	entries, schema := M{}, FixedKeys{"unrelated": Long}
	for f, field := range want.Fields() {
		if !f.IsExported() || f.Tag != "" {
			continue
		}
		key := strings.ToLower(f.Name[:1]) + f.Name[1:]
		loose := rng.IntN(3) == 0
		if loose {
			key = strings.ToUpper(f.Name)
		}
		switch choice := rng.IntN(10); {
		case choice < 2 || choice < 4 && source == "record": // the source knows nothing of the field
			if source == "map" {
				clearStored(field)
			}
		case choice < 4: // the key is optional and missing
			schema[key] = Object
			clearStored(field)
		case choice == 4: // the value does not fit
			entries[key], schema[key] = 1, Long
			c.fails, c.misfit = c.fails || !loose, true
			clearStored(field)
		case f.Type.Kind() == reflect.String:
			entries[key], schema[key] = "new", String
			field.SetString("new")
		default:
			leaf := new(intoLeaf)
			if f.Type.Kind() == reflect.Struct {
				*leaf = field.Interface().(intoLeaf)
			}
			inner := generateInto(rng, source, reflect.ValueOf(leaf).Elem())
			entries[key], schema[key] = inner.value, inner.schema
			c.fails = c.fails || inner.fails && !loose
			ignored := loose && inner.misfit
			switch {
			case ignored && source == "fixed" && f.Type.Kind() == reflect.Struct:
				for declared := range inner.schema.(FixedKeys) {
					if part := field.FieldByNameFunc(func(name string) bool { return strings.EqualFold(name, declared) }); part.IsValid() {
						part.SetZero()
					}
				}
			case ignored:
				clearStored(field)
			case f.Type.Kind() == reflect.Struct:
				field.Set(reflect.ValueOf(*leaf))
			default:
				field.Set(reflect.ValueOf(leaf))
			}
		}
	}
	entries["unrelated"] = 1
	c.value, c.schema = entries, Object
	switch source {
	case "fixed":
		c.schema = schema
	case "record":
		c.value = recordWith(entries)
	}
	return c
}

func clearStored(field reflect.Value) {
	if leaf, ok := field.Addr().Interface().(*intoLeaf); ok {
		leaf.ZipCode, leaf.HomeTown = "", ""
	} else {
		field.SetZero()
	}
}

// recordWith returns a struct of a new type that has the given keys and values.
func recordWith(entries M) any {
	var fields []reflect.StructField
	var values []any
	for key, v := range entries {
		tag := reflect.StructTag(fmt.Sprintf("rama:%q", key))
		fields = append(fields, reflect.StructField{Name: fmt.Sprint("F", len(fields)), Type: reflect.TypeFor[any](), Tag: tag})
		values = append(values, v)
	}
	s := reflect.New(reflect.StructOf(fields)).Elem()
	for i, v := range values {
		s.Field(i).Set(reflect.ValueOf(v))
	}
	return s.Interface()
}

// TestIntoAgainstModel sends generated values through every method that converts a result.
func TestIntoAgainstModel(t *testing.T) {
	const cases = 150
	generate := func(n int, before intoTarget) (c intoCase, want intoTarget) {
		want = before
		c = generateInto(rand.New(rand.NewPCG(uint64(n), 0)), []string{"map", "fixed", "record"}[n%3], reflect.ValueOf(&want).Elem())
		if c.fails {
			want = presetTarget()
		}
		return c, want
	}
	schema := FixedKeys{}
	for n := range cases {
		c, _ := generate(n, presetTarget())
		schema[fmt.Sprint(n)] = c.schema
	}
	cluster, ctx := NewCluster(), timeoutContext(t)
	defer cluster.Close()
	if err := cluster.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*d", Random)
		s := topologies.Stream("s")
		s.DeclarePState("$$p", MapSchema(String, schema))
		s.Source("*d", Keys("*n", "*v"), LocalTransform("$$p", Key("k", "*n"), TermVal("*v")), AckReturn("*v"))
		topologies.Query("echo", In("*v"), "*v", OriginPartition())
	}), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	p, local := cluster.PState("M", "$$p"), NewTestPState(MapSchema(String, schema))
	defer local.Close()
	for n := range cases {
		c, want := generate(n, presetTarget())
		key := Key("k", fmt.Sprint(n))
		acks, err := cluster.Depot("M", "*d").Append(ctx, M{"n": fmt.Sprint(n), "v": c.value})
		if err = errors.Join(err, local.Transform(key, TermVal(Lit(c.value)))); err != nil {
			t.Fatal(err)
		}
		check := func(call string, want intoTarget, into func(dst *intoTarget) error) {
			got := presetTarget()
			shared := got.OtherAddress
			err := into(&got)
			if errors.As(err, new(*ConvertError)) != c.fails || !c.fails && err != nil || !reflect.DeepEqual(got, want) ||
				*shared != *presetTarget().OtherAddress {
				t.Errorf("case %d, %s of %v: got %+v, %v; want %+v", n, call, c.value, got, err, want)
			}
		}
		check("SelectInto", want, func(dst *intoTarget) error { return p.SelectInto(ctx, dst, key) })
		check("TestPState.SelectInto", want, func(dst *intoTarget) error { return local.SelectInto(dst, key) })
		if n%3 != 1 { // these results have no schema
			check("Acks.Into", want, func(dst *intoTarget) error { _, err := acks.Into("s", dst); return err })
			check("InvokeInto", want, func(dst *intoTarget) error {
				return cluster.Query("M", "echo").InvokeInto(ctx, dst, c.value)
			})
		}
		_, want = generate(n, intoTarget{})
		check("SelectAllInto", want, func(dst *intoTarget) error {
			all := []intoTarget{*dst}
			err := p.SelectAllInto(ctx, &all, key)
			*dst = all[0]
			return err
		})
	}
}
