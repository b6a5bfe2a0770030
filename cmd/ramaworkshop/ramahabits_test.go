package main

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/syntax"
	"github.com/ramaworkshop/ramaworkshop/lessons"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestRamaCommandLinesNameTheLocalForm(t *testing.T) {
	for line, want := range map[string]string{
		"deploy --action launch --jar app.jar": "deploy --source",
		"deploy --systemModule monitoring":     "use --system-module",
		"deploy --objectsToDelete=$$p":         "use --objects-to-delete",
		"scale --replicationFactor 3":          "use --replication-factor",
		"deploy --depotOptions x":              "set-option",
		"status M --useInternalHostnames":      "use --cluster",
		"scaleExecutors --module M":            `"ramaworkshop scale"`,
		"moduleStatus M":                       `"ramaworkshop status"`,
		"pauseTopology M t":                    `"ramaworkshop pause-topology"`,
		"status moduleStatus --systemModule":   "--systemModule; run",
	} {
		root := newRoot()
		root.SetArgs(strings.Fields(line))
		if err := root.Execute(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: got %v, want %s", line, err, want)
		}
	}
}

// TestPromptPassesEveryNameToHelp enters help with each word of the tables of names, followed by another input.
func TestPromptPassesEveryNameToHelp(t *testing.T) {
	names := lessons.AllNames()
	for _, e := range lessons.Reference() {
		code := e.Clojure + " " + e.Java
		names = append(names, strings.FieldsFunc(code, func(r rune) bool { return strings.ContainsRune("` ()[]{}\",;", r) })...)
	}
	var got []string
	r, err := live.Open(t.Context(), live.Options{
		Help: func(word string) string { return word }, Emit: func(o live.Output) { got = append(got, o.String()) },
	})
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	for _, name := range append(names, "ops.Inc()", "(keypath") {
		want := name
		if c, isCommand := syntax.Parse(name); isCommand {
			want = c.Usage()
		}
		got = nil
		_, err := r.Enter(t.Context(), "help "+name+"\nhelp next")
		_, whole := syntax.Split("help " + name)
		if err != nil || strings.Join(got, " ") != want+" next" || !whole {
			t.Errorf("help %s: got %q, %v", name, got, err)
		}
	}
	for _, text := range []string{"help :=\n2", "help +\n3"} {
		got = nil
		if _, err := r.Enter(t.Context(), text); err != nil {
			t.Fatal(err)
		}
	}
	if fmt.Sprint(got) != "[5]" {
		t.Errorf("a variable named help gives %q", got)
	}
}

func TestEveryNameHasASignature(t *testing.T) {
	for _, e := range lessons.Reference() {
		name, isPackage := e.Name[strings.LastIndexByte(e.Name, '.')+1:], e.Name == strings.ToLower(e.Name)
		if got := workshop.Signature(e.Name); !isPackage && !strings.Contains(got, name) {
			t.Errorf("the signature of %s is %q", e.Name, got)
		}
	}
	if text := wordHelp("BeforeIndex"); !strings.Contains(text, "\nfunc BeforeIndex(i any) Nav\n") {
		t.Errorf("the help lacks the signature:\n%s", text)
	}
}
