package supervisor

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestLines(t *testing.T) {
	path := filepath.Join(t.TempDir(), "w.log")
	if _, err := Lines(path, "", 10); err == nil {
		t.Error("a log that is not there is read")
	}
	for file, text := range map[string]string{
		path + ".1": "one\nTwo b\n", path: "three b\n\n" + strings.Repeat("é", 600) + "\nfour \xff\nfive B",
	} {
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	long := strings.Repeat("é", 500) + "…"
	for _, f := range []struct {
		find     string
		maxLines int
		want     string
	}{
		{"", 100, "one|Two b|three b||" + long + "|four \uFFFD|five B"}, {"", 2, "four \uFFFD|five B"}, {"", 0, ""},
		{"b", 100, "Two b|three b|five B"}, {"B", 1, "five B"}, {"none", 100, ""},
	} {
		lines, err := Lines(path, f.find, f.maxLines)
		if got := strings.Join(lines, "|"); got != f.want || err != nil {
			t.Errorf("the last %d with %q are %q, %v", f.maxLines, f.find, got, err)
		}
	}
}
