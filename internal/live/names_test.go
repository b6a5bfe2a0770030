package live

import (
	"strings"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
)

func TestSampledNamesWorkInEveryShortCommand(t *testing.T) {
	const id = "f1941f29-7c00-7000-8000-000000007115" // it starts like the name of a query
	target, names := &clustercmd.Runner{}, idnames.New()
	target.Connect(clustercmd.Target{Dir: t.TempDir()})
	names.Set(uuid.MustParse(id), "id7115")
	r, err := Open(t.Context(), Options{Simulated: true, Cluster: target, Emit: func(Output) {}})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	r.AcceptNames(names)
	for text, want := range map[string]string{
		"query count id7115":               "count|ID|",
		"query count id7115 , id7115":      "count|ID , ID|",
		"query id7115":                     "|ID|",
		`append *d T{id7115, "id7115"}`:    `*d|T{ID, "id7115"}|`,
		"select Key(id7115) --pkey id7115": "|Key(ID)|ID",
		"query Module count id7115":        "Module|count id7115|",
	} {
		c, _ := syntax.Parse(r.expandSampled(text))
		if got := strings.ReplaceAll(c.Name+"|"+c.Args+"|"+c.PKey, id, "ID"); got != want {
			t.Errorf("%s: got %s, want %s", text, got, want)
		}
	}
}
