package workshop_test

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestTyped(t *testing.T) {
	dir := t.TempDir()
	if err := os.Mkdir(filepath.Join(dir, ".ramaworkshop"), 0o755); err != nil {
		t.Fatal(err)
	}
	typed := workshop.TypedIn(dir)
	texts := func() []string {
		t.Helper()
		out, err := typed.Texts()
		if err != nil {
			t.Fatal(err)
		}
		return out
	}
	if got := texts(); len(got) != 0 {
		t.Errorf("before anything was typed there is %q", got)
	}
	const long = "func f() {\n\t\"quotes\"\n}"
	for i := range 2001 {
		text := fmt.Sprint(i)
		if i == 2000 {
			text = long
		}
		if err := typed.Add(text); err != nil {
			t.Fatal(err)
		}
	}
	// The first read trims the history file. Read again to check the trimmed file.
	for range 2 {
		if got := texts(); len(got) != 1000 || got[0] != "1001" || got[999] != long {
			t.Errorf("of 2001 texts there are %d, from %q to %q", len(got), got[0], got[len(got)-1])
		}
	}
	if got, err := workshop.TypedIn("").Texts(); got != nil || err != nil || workshop.TypedIn("").Add("x") != nil {
		t.Errorf("without a folder there is %q, %v", got, err)
	}
}
