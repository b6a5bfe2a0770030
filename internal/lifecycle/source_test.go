//go:build medium

package lifecycle

import (
	"fmt"
	"io"
	"strings"
	"sync"
	"text/template"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// loading serializes the loads, because the interpreter registers the types of a program for the whole process.
var loading sync.Mutex

// load interprets the version's source code, as a worker does.
func (v *version) load() (*engine.Module, error) {
	loading.Lock()
	defer loading.Unlock()
	return (&bundle.Source{Files: []bundle.File{{Name: "shop.go", Text: v.source()}}}).Load("", io.Discard)
}

func (v *version) source() string {
	var b strings.Builder
	if err := shopTemplate.Execute(&b, v); err != nil {
		panic(err)
	}
	return b.String()
}

// partitioners holds the code of each partitioner. KEY stands for the key of the field whose role has the same name.
var partitioners = map[string]string{
	"user":           `HashBy("KEY")`,
	"place":          `HashBy("KEY")`,
	"function":       `HashBy(func(r *Record) any { return get(r, "user", "customer") })`,
	"other function": `HashBy(func(r *Record) any { return r.Get("id") })`,
	"custom":         `PartitionBy(func(r any, n int) int { return num(r.(*Record).Get("id")) % n })`,
	"random":         `Random`,
}

func (v *version) DepotPartitioner() string {
	if f := v.Order.Field(v.Partitioner); f != nil {
		return strings.Replace(partitioners[v.Partitioner], "KEY", f.Key(), 1)
	}
	return partitioners[v.Partitioner]
}

// Struct returns the shape as a Go type.
func (s shape) Struct() string {
	code := "struct {\n"
	for _, f := range s.Fields {
		if code += "\t" + f.Name + " " + f.Type; f.Tag != "" {
			code += fmt.Sprintf(" `rama:%q`", f.Tag)
		}
		code += "\n"
	}
	return code + "}"
}

// Literal returns the fields of a composite literal. They take their values from variables that are named after their
// roles.
func (s shape) Literal() string {
	var fields []string
	for _, f := range s.Fields {
		switch {
		case f.Role == "extra":
		case f.Holds == "string":
			fields = append(fields, fmt.Sprintf("%s: fmt.Sprint(%s)", f.Name, f.Role))
		default:
			fields = append(fields, fmt.Sprintf("%s: %s(%s)", f.Name, f.Holds, f.Role))
		}
	}
	return "{" + strings.Join(fields, ", ") + "}"
}

// Type returns the name under which the code refers to the shape. That of an anonymous struct is an alias.
func (s shape) Type(alias string) string {
	if s.Name == "" {
		return alias
	}
	return s.Name
}

// Schema returns the schema of the index's PState.
func (x index) Schema(v *version) string {
	key, elem, convert := "String", x.Class, "to"+x.Class
	switch x.Kind {
	case "places":
		key = "ClassOf(Place{})"
	case "accounts":
		convert = "toAccount"
		if elem == "" {
			elem = "ClassOf(" + v.Account.Type("stored") + "{})"
		}
	case "items":
		convert = "toItem"
		if elem == "" {
			elem = "ClassOf(Item{})"
		}
	}
	migrated := func(schema, fn string) string {
		if x.Migration == 0 {
			return schema
		}
		return fmt.Sprintf(`Migrated(%s, "%d", %s)`, schema, x.Migration, fn)
	}
	switch {
	case !x.PerOrder():
		elem = migrated(elem, convert)
	case !x.Subindexed:
		elem = migrated("MapSchema(Long, "+elem+")", "each("+convert+")")
	case x.Splits:
		elem = migrated("MapSchema(Long, "+elem+").Subindexed()", "each("+convert+"), MigrateToSubindexed")
	default:
		elem = "MapSchema(Long, " + migrated(elem, convert) + ").Subindexed()"
	}
	return "MapSchema(" + key + ", " + elem + ")"
}

// shopTemplate generates correct code for any version. Its topologies and queries fail for a value that has the wrong
// class, and its migrations convert the values of all earlier versions.
var shopTemplate = template.Must(template.New("").Funcs(template.FuncMap{
	"keys": func(role string) string { return `"` + strings.Join(keysOf(role), `", "`) + `"` },
}).Parse(`package main

import (
	"fmt"
	"strconv"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)
{{$account := .Account.Type "stored"}}{{$decoy := .Decoy.Type "unstored"}}{{$cents := (.Order.Field "cents").Name}}
type Paid {{.Order.Struct}}
type Refunded {{.Order.Struct}}
type Place {{.Place.Struct}}
type Item {{.Item.Struct}}
type {{$account}} {{if not .Account.Name}}= {{end}}{{.Account.Struct}}
type {{$decoy}} {{if not .Decoy.Name}}= {{end}}{{.Decoy.Struct}}

const size = 2

func newPlace(city string) Place { return Place{{.Place.Literal}} }
func newItem(user string) Item { return Item{{.Item.Literal}} }
func newAccount(user string, cents int) {{$account}} { return {{$account}}{{.Account.Literal}} }
func newPaid(id int, user string, place Place, cents int) Paid { return Paid{{.Order.Literal}} }
func decoy() {{$decoy}} { return {{$decoy}}{} }

func num(v any) int {
	n, err := strconv.ParseFloat(fmt.Sprint(v), 64)
	if err != nil {
		panic(fmt.Sprintf("%#v is not a number", v))
	}
	return int(n)
}

func get(r any, keys ...string) any {
	for _, key := range keys {
		if v := r.(*Record).Get(key); v != nil {
			return v
		}
	}
	panic(fmt.Sprint(r, " has none of the fields ", keys))
}

func toLong(v any) any { return int64(num(v)) }
func toDouble(v any) any { return float64(num(v)) }
func toString(v any) any { return fmt.Sprint(num(v)) }
func fromLong(v any) int { return int(v.(int64)) }
func fromDouble(v any) int { return int(v.(float64)) }
func fromString(v any) int { return num(v.(string)) }
func toItem(r any) any { return newItem(get(r, {{keys "user"}}).(string)) }
func toAccount(r any) any { return newAccount(get(r, {{keys "user"}}).(string), num(get(r, {{keys "cents"}}))) }

func each(convert func(any) any) func(map[any]any) any {
	return func(m map[any]any) any {
		for k, v := range m {
			m[k] = convert(v)
		}
		return m
	}
}

func convert(r *Record) any {
	place := newPlace(get(get(r, {{keys "place"}}), {{keys "city"}}).(string))
	p := newPaid(num(r.Get("id")), get(r, {{keys "user"}}).(string), place, num(get(r, {{keys "cents"}})))
	if r.TypeName() == "Refunded" {
		return Refunded(p)
	}
	return p
}

func fold(r Refunded) Paid {
	return newPaid(r.ID, r.{{(.Order.Field "user").Name}}, r.{{(.Order.Field "place").Name}}, -num(r.{{$cents}}))
}

// orders runs the statements for the record *r, with its fields in variables.
func orders(body func() Stmt) Stmt {
	fields := func() Stmt {
		return Do(
			Call(func(r *Record) any { return r.Get("id") }, "*r").Out("*id"),
			Call(func(r *Record) any { return r.Get("{{(.Order.Field "user").Key}}") }, "*r").Out("*user"),
			Call(func(r *Record) any { return r.Get("{{(.Order.Field "place").Key}}") }, "*r").Out("*place"),
		)
	}
{{- if .TakesPlace}}
	amount := func(sign int) Stmt {
		return Call(func(_ Place, r *Record) int { return weight(sign * num(get(r, {{keys "cents"}}))) }, "*place", "*r").Out("*n")
	}
	return SubSource("*r", On(Paid{}, Keys(), fields(), amount(1), body()), On(Refunded{}, Keys(), fields(), amount(-1), body()))
{{- else}}
	return SubSource("*r",
		On(Paid{}, Keys(), fields(), Call(func(p Paid) int { return weight(num(p.{{$cents}})) }, "*r").Out("*n"), body()),
		On(Refunded{}, Keys(), fields(), Call(func(p Refunded) int { return weight(-num(p.{{$cents}})) }, "*r").Out("*n"), body()),
	)
{{- end}}
}

func weight(cents int) int { return 1000*cents + 1 }

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", {{.DepotPartitioner}}
		{{- if .Migration}}, DepotMigration("{{.Migration}}", {{if .Folds}}fold{{else}}convert{{end}}){{end}})
	setup.SetOption("", "topology.microbatch.poll.new.data.frequency.millis", 5)
{{- range .Confirmed}}
	{{.}}
{{- end}}
	topologies.Query("decoy", In(), "*v", OriginPartition(), Call(decoy).Out("*v"))
{{- range .Indexes}}
	{{$p := printf "%q" (print "$$" .Name)}}{{$key := "user"}}{{if eq .Kind "places"}}{{$key = "place"}}{{end}}
	{{.Kind}} := topologies.{{if .Microbatch}}Microbatch{{else}}Stream{{end}}("{{.Name}}")
	{{.Kind}}.DeclarePState({{$p}}, {{.Schema $}})
	{{.Kind}}.SourceWith(SourceOptions{Depot: "*in", StartFrom: Beginning},
		{{- if .Microbatch}} "%batch", Invoke("%batch").Out("*r"),{{else}} "*r",{{end}} orders(func() Stmt {
		return Do(
		{{- if ne $.PlacedBy $key}}
			HashPartition("*{{$key}}"),
		{{- end}}
		{{- if eq .Kind "items"}}
			LocalTransform({{$p}}, Key("*user", "*id"), TermVal(Call(newItem, "*user"))),
		{{- else if eq .Kind "entries"}}
			LocalTransform({{$p}}, Key("*user", "*id"), TermVal(Call(to{{.Class}}, "*n"))),
		{{- else if eq .Kind "accounts"}}
			LocalTransform({{$p}}, Key("*user"), Term(func(a *{{$account}}, user string, n int) {{$account}} {
				if a != nil {
					n += num(a.{{($.Account.Field "cents").Name}})
				}
				return newAccount(user, n)
			}, "*user", "*n")),
		{{- else}}
			LocalTransform({{$p}}, Key("*{{$key}}"), NilToVal(to{{.Class}}(0)),
				Term(func(v any, n int) any { return to{{.Class}}(from{{.Class}}(v) + n) }, "*n")),
		{{- end}}
		)
	}))
	topologies.Query("{{.Kind}}", In("*name"), "*n",
		{{- if eq .Kind "items"}}
		Call(newItem, "*name").Out("*item"),
		Select({{$p}}, Key("*name"), Subselect(MapVals, PredEq("*item"))).Out("*vs"),
		Call(func(vs []any) int { return len(vs) }, "*vs").Out("*n"),
		{{- else if eq .Kind "accounts"}}
		Select({{$p}}, Key("*name")).Out("*v"),
		Call(func(a *{{$account}}, name string) int {
			if a == nil || a.{{($.Account.Field "user").Name}} != name {
				return 0
			}
			return num(a.{{($.Account.Field "cents").Name}})
		}, "*v", "*name").Out("*n"),
		{{- else}}
		{{if eq .Kind "places"}}Call(newPlace, "*name"){{else}}Let("*name"){{end}}.Out("*key"),
		Select({{$p}}, Key("*key"), Subselect({{if .PerOrder}}MapVals{{else}}NilToVal(to{{.Class}}(0)){{end}})).Out("*vs"),
		Call(func(vs []any) (n int) {
			for _, v := range vs {
				n += from{{.Class}}(v)
			}
			return n
		}, "*vs").Out("*n"),
		{{- end}}
		OriginPartition(),
	)
{{- end}}
})
`))
