//go:build medium

package lifecycle

import (
	"io"
	"strings"
	"text/template"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// A ledgerVersion describes the source code of the module Ledger, whose clients append Maps. Its migrations are not
// idempotent, and it counts how often each record is processed, so its data shows everything that happens twice or
// never.
type ledgerVersion struct {
	Counter counter
	// Trims limits the depot, and Erases gives it a migration that changes no record.
	Trims, Erases bool
	// TakesTag selects a function that takes a part of a booking.
	TakesTag bool
	// Field is the name of the amount in the struct that reads the Maps.
	Field string
	// Noted adds a field to the stored tags, and a path that writes it.
	Noted bool
	// Doublings and Shifts count the migrations of the balances, and of the subindexed amounts beside them.
	Doublings, Shifts int
	// Fails makes the last shift fail for some amounts. Undone is the number of a shift that is being undone, or 0.
	Fails  bool
	Undone int
	// Reports counts the PStates that were added to the topology of the balances. Replays makes its source ask for all
	// records, which has no effect.
	Reports int
	Replays bool
	// Microbatch is the kind of the topology that owns the balances.
	Microbatch bool
	// Confirmed holds calls of ConfirmTypeChange.
	Confirmed []string
}

// A counter describes the topology that counts the records.
type counter struct {
	Topology, PState int
	// Start is "" if the topology has no source.
	Start string
}

func (v ledgerVersion) Previous() int { return v.Doublings - 1 }

func (v ledgerVersion) load() (*engine.Module, error) {
	var b strings.Builder
	if err := ledgerTemplate.Execute(&b, v); err != nil {
		return nil, err
	}
	loading.Lock()
	defer loading.Unlock()
	return (&bundle.Source{Files: []bundle.File{{Name: "ledger.go", Text: b.String()}}}).Load("", io.Discard)
}

var ledgerTemplate = template.Must(template.New("").Parse(`package main

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Tag struct{ Name string{{if .Noted}}; Note int{{end}} }
type Booking struct {
	ID, User, {{.Field}} int
	Tag Tag
}
{{if .Doublings}}type Old struct{ V{{.Previous}} int }{{end}}

var Ledger = Module("Ledger", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("user"){{if .Erases}}, DepotMigration("erase", func(r any) any { return r }){{end}})
	setup.SetOption("", "topology.microbatch.poll.new.data.frequency.millis", 1)
{{- range .Confirmed}}
	{{.}}
{{- end}}
{{- if .Trims}}
	setup.SetOption("*in", "depot.max.entries.per.partition", 3)
	setup.SetOption("*in", "depot.trim.delay.seconds", 0.01)
{{- end}}

	var amount Schema = Long
{{- if .Undone}}
	amount = Migrated(Long, "undo {{.Undone}}", func(n int) int { return n - 100 })
{{- else if .Shifts}}
	amount = Migrated(Long, "{{.Shifts}}", func(n int) int { return n + 100{{if .Fails}} + 0/(n%100-7){{end}} })
{{- end}}
	const balance = "v{{.Doublings}}"
	var account Schema = FixedKeys{balance: Long, "amounts": MapSchema(Long, amount).Subindexed()}
{{- if .Doublings}}
	account = Migrated(account, balance, func(o Old) any { return M{balance: 2 * o.V{{.Previous}}} },
		KeyAdditions(balance), KeyRemovals("v{{.Previous}}"))
{{- end}}
	books := topologies.{{if .Microbatch}}Microbatch{{else}}Stream{{end}}("books")
	books.DeclarePState("$$accounts", MapSchema(Long, account))
	books.DeclarePState("$$tags", MapSchema(Long, ListSchema(ClassOf(Tag{}))))
	fields := Keys("*id", "*user", "*cents", "*tag").As("*booking")
{{- range .Reports}}
	books.DeclarePState("$$report{{.}}", Long)
{{- end}}
	books.SourceWith(SourceOptions{Depot: "*in"{{if .Replays}}, StartFrom: Beginning{{end}}},
		{{if .Microbatch}}"%all", Invoke("%all").Out(fields){{else}}fields{{end}},
	{{- range .Reports}}
		LocalTransform("$$report{{.}}", TermVal("*id")),
	{{- end}}
	{{- if .TakesTag}}
		Call(func(t Tag) Tag { return t }, "*tag").Out("*stored"),
	{{- else}}
		Call(func(b Booking) Tag { return b.Tag }, "*booking").Out("*stored"),
	{{- end}}
		LocalTransform("$$tags", Key("*user"), AfterElem, TermVal("*stored")),
	{{- if .Noted}}
		LocalTransform("$$tags", Key("*user", 0, "note"), TermVal(0)),
	{{- end}}
		LocalTransform("$$accounts", Key("*user", balance), NilToVal(0), Term(ops.Plus, "*cents")),
		LocalTransform("$$accounts", Key("*user", "amounts", "*id"), TermVal("*cents")))
	topologies.Query("tags", In(), "*n", AllPartition(), LocalSelect("$$tags", MapVals, All).Out("*tag"), OriginPartition(),
		CompoundOf(M{"*tag": aggs.Count()}).Out("*groups"), ops.Count("*groups").Out("*n"))
{{with .Counter}}
	count := topologies.Microbatch("count{{.Topology}}")
	count.DeclarePState("$$times{{.PState}}", MapSchema(Long, Long), Global)
	{{- if .Start}}
	count.SourceWith(SourceOptions{Depot: "*in", StartFrom: {{.Start}}}, "%all", Invoke("%all").Out(Keys("*id")),
		GlobalPartition(), LocalTransform("$$times{{.PState}}", Key("*id"), NilToVal(0), Term(ops.Inc)))
	{{- end}}
{{- end}}
})
`))
