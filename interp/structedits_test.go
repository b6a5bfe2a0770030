package interp_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/interp"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// editedField is a field that keeps its id, and so its value, through all edits.
type editedField struct {
	id             int
	name, typ, tag string
	inner          bool // a field of Inner instead of the struct itself
}

type editedStruct struct {
	pkg, name string
	fields    []editedField
	// part declares the field of type Inner: "Part Inner", or "Inner" if it is embedded.
	part string
}

// structPlaces are the ways to store *item for the number *n. The query reads it back, given a newly built *item.
var structPlaces = []struct {
	schema, write, read string
	key                 bool
}{
	{`MapSchema(Long, ClassOf(ITEM{}))`, `HashPartition("*n"), LocalTransform("$$p", Key("*n"), TermVal("*item"))`,
		`Select("$$p", Key("*n")).Out("*v")`, false},
	{`MapSchema(Long, Object)`, `HashPartition("*n"), LocalTransform("$$p", Key("*n"), TermVal(M{"l": L{"*item"}}))`,
		`Select("$$p", Key("*n", "l"), First).Out("*v")`, false},
	{`MapSchema(ClassOf(ITEM{}), Object)`, `HashPartition("*item"), LocalTransform("$$p", Key("*item"), TermVal("*item"))`,
		`Select("$$p", Key("*item")).Out("*v")`, true},
	{`MapSchema(Long, Map)`, `HashPartition("*n"), LocalTransform("$$p", Key("*n", L{"*item"}), TermVal("*item"))`,
		`Select("$$p", Key("*n", L{"*item"})).Out("*v")`, true},
	{`MapSchema(Long, SetSchema(Object))`, `HashPartition("*n"), LocalTransform("$$p", Key("*n"), TermVal(Set{"*item"}))`,
		`Select("$$p", Key("*n"), SetElem("*item")).Out("*v")`, true},
	{`MapSchema(Long, SetSchema(Object).Subindexed())`,
		`HashPartition("*n"), LocalTransform("$$p", Key("*n"), TermVal(Set{"*item"}))`,
		`Select("$$p", Key("*n"), SetElem("*item")).Out("*v")`, true},
	{`MapSchema(Long, Object)`, `HashPartition("*item"), LocalTransform("$$p", Key("*n"), TermVal("*item"))`,
		`HashPartition("*item"), LocalSelect("$$p", Key("*n")).Out("*v")`, true},
	// Only the depot holds the records.
	{`Long`, `SubSource("*item", On(ITEM{}, Keys()))`, `ops.Identity("*item").Out("*v")`, false},
	{`Long`, `ops.Identity("*n")`, `ops.Identity("*item").Out("*v")`, false},
}

func (s editedStruct) source(place int) string {
	var decls [2]string
	var set, get string
	for _, f := range s.fields {
		at, in := "s."+f.name, 0
		if f.inner {
			at, in = "s."+strings.Fields(s.part)[0]+"."+f.name, 1
		}
		decls[in] += fmt.Sprintf("%s %s %s\n", f.name, f.typ, f.tag)
		get += fmt.Sprintf("%d: fmt.Sprint(%s),\n", f.id, at)
		convert := strings.NewReplacer("string", "fmt.Sprint", "[]int", "func(n int) []int { return []int{n} }")
		set += fmt.Sprintf("%s = %s((n - 2) * %d)\n", at, convert.Replace(f.typ), 70*f.id+1)
	}
	p := structPlaces[place]
	return strings.ReplaceAll(fmt.Sprintf(`package %s
import ("fmt"; . "github.com/ramaworkshop/ramaworkshop/rama"; "github.com/ramaworkshop/ramaworkshop/rama/ops")
var _, _ = ops.Inc, fmt.Sprint
type ITEM struct { %s %s }
type Inner struct { %s }
func Build(n int) any { var s ITEM; %s return s }
func Values(r *Record) (map[int]string, error) { var s ITEM; err := r.As(&s); return map[int]string{%s}, err }
var App = Module("M", func(setup *Setup, t *Topologies) {
	setup.DeclareDepot("*in", Random, Global)
	s := t.Stream("s")
	s.DeclarePState("$$p", %s)
	s.Source("*in", Keys("*n", "*item"), %s)
	t.Query("read", In("*n", "*item"), "*v", %s, OriginPartition())
})`, s.pkg, decls[0], s.part, decls[1], set, get, p.schema, p.write, p.read), "ITEM", s.name)
}

// edit applies a random edit, and reports whether an update must accept it.
func (s editedStruct) edit(r *rand.Rand, id int, key bool) (_ editedStruct, harmless bool) {
	s.fields = slices.Clone(s.fields)
	i := r.IntN(len(s.fields))
	f, fresh := &s.fields[i], fmt.Sprint("F", id)
	switch r.IntN(11) {
	case 0:
		f.name = fresh
	case 1:
		if f.tag == "" {
			f.tag = fmt.Sprintf("`rama:%q`", strings.ToLower(f.name))
		}
		f.name, harmless = fresh, true
	case 2:
		slices.Reverse(s.fields)
		harmless = !key
	case 3:
		s.fields, harmless = slices.Insert(s.fields, i, editedField{id, fresh, "int", "", f.inner}), !key
	case 4:
		s.fields = slices.Delete(s.fields, i, i+1)
	case 5, 6:
		types := []string{"int8", "int64", "uint32", "float64", "string", "[]int"}
		was := f.typ
		f.typ = types[r.IntN(len(types))]
		harmless = strings.HasPrefix(was, "int") && (f.typ == "int64" || f.typ == "float64" && !key)
	case 7:
		f.inner = !f.inner
	case 8:
		s.part = map[string]string{"Inner": "Part Inner", "Part Inner": "Inner"}[s.part]
	case 9:
		s.name = fmt.Sprint("Item", id)
	case 10:
		s.pkg = fmt.Sprint("model", id)
	}
	return s, harmless
}

type editedProgram struct {
	app    *rama.ModuleDef
	build  func(int) any
	values func(*rama.Record) (map[int]string, error)
}

func loadEdited(t *testing.T, source string) editedProgram {
	checked, problems := interp.Check([]interp.File{{Name: "main.go", Text: []byte(source)}}, interp.CheckOptions{Deployed: true})
	if len(problems) > 0 {
		t.Fatal(problems, source)
	}
	p, err := checked.Load(interp.LoadOptions{})
	if err != nil {
		t.Fatal(err)
	}
	get := func(name string) any { v, _ := p.Lookup(name); return v.Interface() }
	return editedProgram{get("App").(*rama.ModuleDef), get("Build").(func(int) any),
		get("Values").(func(*rama.Record) (map[int]string, error))}
}

// Every edit of a stored struct preserves all values and lookups, or is refused while the old version keeps serving.
func TestRandomStructEdits(t *testing.T) {
	for seed := range suite.Size(2, 30) * len(structPlaces) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			r, place, ctx := rand.New(rand.NewPCG(uint64(seed), 0)), seed%len(structPlaces), t.Context()
			s := editedStruct{"main", "Item", []editedField{
				{0, "F0", "int32", "", false}, {1, "F1", "int", "", false}, {2, "F2", "string", "", false},
				{3, "F3", "int16", "", true}, {4, "F4", "float64", "", true},
			}, []string{"Inner", "Part Inner"}[r.IntN(2)]}
			must := func(err error) {
				if t.Helper(); err != nil {
					t.Fatal(err, "\n", s.source(place))
				}
			}
			p, c := loadEdited(t, s.source(place)), rama.NewCluster()
			defer c.Close()
			must(c.Launch(ctx, p.app, rama.Launch{Tasks: 4}))
			var want []map[int]string
			for id := 5; id < 11; id++ {
				item := p.build(len(want))
				_, err := c.Depot("M", "*in").Append(ctx, rama.M{"n": len(want), "item": item})
				must(err)
				values, err := p.values(rama.Value(item).(*rama.Record))
				must(err)
				want = append(want, values)

				edited, harmless := s.edit(r, id, structPlaces[place].key)
				next := loadEdited(t, edited.source(place))
				if err := c.Update(ctx, next.app); err == nil {
					s, p = edited, next
				} else if harmless || !errors.As(err, new(*rama.UpdateError)) {
					must(err)
				}

				records, err := c.Depot("M", "*in").Read(ctx, 0, 0, int64(len(want)))
				must(err)
				for n, values := range want {
					found, err := c.Query("M", "read").Invoke(ctx, n, p.build(n))
					must(err)
					for _, v := range []any{found, records[n].(map[any]any)["item"]} {
						record, ok := v.(*rama.Record)
						if !ok || record.Type().Name != s.pkg+"."+s.name {
							must(fmt.Errorf("record %d is %v", n, v))
						}
						got, err := p.values(record)
						must(err)
						for field, w := range values {
							if got[field] != w {
								must(fmt.Errorf("record %d has the values %v, want %v", n, got, values))
							}
						}
					}
				}
			}
		})
	}
}

func TestEditedAnonymousKey(t *testing.T) {
	s := editedStruct{"main", "Item", []editedField{{0, "X", "int", "", false}, {1, "Y", "int", "", false}}, ""}
	load := func() editedProgram {
		return loadEdited(t, strings.Replace(s.source(3), "type Item", "type Item =", 1))
	}
	p, c := load(), rama.NewCluster()
	defer c.Close()
	err := c.Launch(t.Context(), p.app, rama.Launch{Tasks: 1})
	if err == nil {
		_, err = c.Depot("M", "*in").Append(t.Context(), rama.M{"n": 0, "item": p.build(0)})
	}
	if err != nil {
		t.Fatal(err)
	}
	slices.Reverse(s.fields)
	if err := c.Update(t.Context(), load().app); !strings.Contains(fmt.Sprint(err), "but is now struct{y, x}") {
		t.Errorf("got %v", err)
	}
}
