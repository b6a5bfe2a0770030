package stepper

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// TestUnreached takes the entries of each line, and whether the line must be marked, from its comment.
func TestUnreached(t *testing.T) {
	const text = `package main

func f() {
	s.Source("*d", "*c", SubSource("*c", // bind
		On(A{}, Keys("*a"), // On
			If("*a", // Else
				Emit(1), // marked
			).Else(
				Emit(2),
			),
			If("*a", Emit(1)).Else(Emit(2)), // If
			Filter("*a"), // stop Filter
			Emit(3),
			LocalSelect("$$p", // stop
				Must("*a")).Out("*b"),
			LocalTransform("$$p", // marked
				None), // marked
			Hook("a"),
			Emit(4),
		),
		On(B{}, Keys("*b"), // marked
			Emit(5), // marked
		), // marked
	))
	s.Source("*idle", "*c",
		Emit(6), // marked
	)
	RamaFn("not recorded", In("*a"),
		If("*a",
			Emit(7),
		),
	)
}
`
	var entries Entries
	lines := strings.Split(text, "\n")
	for i, line := range lines {
		_, comment, _ := strings.Cut(line, "// ")
		for word := range strings.FieldsSeq(strings.TrimPrefix(comment, "marked")) {
			e := &journal.Entry{Kind: journal.Branch, Why: word, At: fmt.Sprintf("main.go:%d:1", i+1)}
			if kind, ok := map[string]journal.Kind{"bind": journal.Bind, "stop": journal.Stop}[word]; ok {
				e.Kind = kind
			}
			entries = append(entries, e)
		}
	}
	src, travel := NewSourceFile("main.go", text), &Travel{All: entries}
	for i, line := range lines {
		if got := travel.unreachedLines(src)[i+1]; got != strings.HasSuffix(line, "marked") {
			t.Errorf("line %d is marked: %v\n%s", i+1, got, line)
		}
	}
	if travel.Truncated = "cut"; travel.unreachedLines(src) != nil {
		t.Error("a part of a run cannot show that a line was never reached")
	}
}
