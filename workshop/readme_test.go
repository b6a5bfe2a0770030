package workshop_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestReadmes(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "before")
	f := open(t, dir)
	path := func(id string) string { return filepath.Join(filepath.Dir(f.File(f.Catalog.Find(id))), "README.md") }
	read := func(id string) string {
		b, err := os.ReadFile(path(id))
		must(t, err)
		return string(b)
	}
	bank := f.Catalog.Find("bank")
	if text := read("bank"); !strings.HasPrefix(text, bank.Task) || strings.Contains(text, bank.Hints[0]) {
		t.Errorf("the README must have the task and no hints:\n%s", text)
	}
	own := map[string]string{"fib": "my notes", "vans": "my notes\n" + read("vans"), "orders": read("orders") + "my notes"}
	for id, text := range own {
		must(t, os.WriteFile(path(id), []byte(text), 0o644))
		if f.Changed(f.Catalog.Find(id)) {
			t.Errorf("editing the README of %s counts as a change of its program", id)
		}
	}
	// Simulate a folder from an earlier release, in which the README is missing.
	must(t, os.Remove(path("bank")))
	moved := filepath.Join(filepath.Dir(dir), "after")
	must(t, os.Rename(dir, moved))
	f = open(t, moved)
	for id, text := range own {
		if read(id) != text {
			t.Errorf("the learner's README of %s was replaced", id)
		}
	}
	if !strings.HasPrefix(read("bank"), bank.Task) || !strings.Contains(read("three-nodes"), moved) {
		t.Errorf("a missing or outdated README was not written:\n%s", read("three-nodes"))
	}
}
