package grade

import (
	"os"
	"path/filepath"
	"testing"
	"time"
)

func TestRecordFor(t *testing.T) {
	for _, c := range [][2]string{
		{`s.Source("*in", Keys("*user", "*friend"),`, `{"user": ..., "friend": ...}`},
		{`s.SourceWith(SourceOptions{Depot: "*in", Retry: AllAfter}, Keys("*poll"),`, `{"poll": ...}`},
		{`s.SourceWith(SourceOptions{Depot: "*in"}, "*who",`, `...`},
		{`s.Source("*in", "*who",`, `...`},
		{"s.Source(\"*in\", \"*command\", SubSource(\"*command\",\n\t\tOn(Borrow{}, Keys(\"*book\"),", `Borrow{...}`},
		{"mb.Source(\"*in\", \"%in\",\n\t\tInvoke(\"%in\").Out(Keys(\"*from\", \"*to\")),", `{"from": ..., "to": ...}`},
		{`mb.Source("*in", "%in", Invoke("%in").Out("*code"),`, `...`},
		{`s.Source("*other", Keys("*user"),`, ``},
	} {
		if got := RecordFor(c[0], "*in"); got != c[1] {
			t.Errorf("%s: %s, want %s", c[0], got, c[1])
		}
	}
}

func TestSourceOf(t *testing.T) {
	g := &T{folder: filepath.Join(t.TempDir(), "rama[2]")}
	for i, f := range [][2]string{
		{"09-your-own/polls/main.go", `var Polls = Module("Polls", func`}, {"10-deploy/own-module/main.go", "package main"},
		{"two/visits.go", `var V = Module("Visits", func`}, {"old.go", `var V = Module("Visits", func`},
	} {
		name := filepath.Join(g.folder, filepath.FromSlash(f[0]))
		if err := os.MkdirAll(filepath.Dir(name), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(name, []byte(f[1]), 0o600); err != nil {
			t.Fatal(err)
		}
		changed := time.Unix(int64(1_000_000-i), 0)
		if err := os.Chtimes(name, changed, changed); err != nil {
			t.Fatal(err)
		}
	}
	for module, want := range map[string]string{"Polls": "09-your-own/polls", "Visits": "two/visits.go", "Poll": ""} {
		if got, _ := g.SourceOf(module); got != want {
			t.Errorf("%s is in %q, want %q", module, got, want)
		}
	}
}
