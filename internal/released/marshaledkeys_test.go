package released

import (
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/second/tags"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

// These tests open structs that v0.2.0 stored without their unexported fields, although they had MarshalBinary.

func openTags(t *testing.T) *Cluster {
	c := NewCluster(OnDisk(unpackArchive(t, "second/tags") + "/library"))
	t.Cleanup(func() { c.Close() })
	return c
}

func nothingMore(*Setup) {}

var migratedElements = tags.Elements(Migrated(Object, "notes", func(post *Record) any {
	if post.Get("tags") == nil {
		return post
	}
	return tags.Post{Tags: Set{tags.New(tags.Middle)}}
}), nothingMore)

func wantKeysRefused(t *testing.T, c *Cluster) {
	t.Helper()
	err := c.Launch(t.Context(), tags.Elements(Object, nothingMore), Launch{Tasks: 1})
	if err == nil || !strings.Contains(err.Error(), `setup.ConfirmTypeChange("$$posts", "key Tag")`) {
		t.Fatalf("got %v, want a refusal", err)
	}
}

// The only such key is outside the sample of the PState's rows.
func TestKeyWithoutItsUnexportedFields(t *testing.T) {
	find := func(tag tags.Tag) []Nav { return Path(Key(tags.Middle, "tags"), SetElem(tag), Key("id")) }

	t.Run("confirmed", func(t *testing.T) {
		c := openTags(t)
		wantKeysRefused(t, c)
		launch(t, c, 1, tags.Elements(Object, func(setup *Setup) { setup.ConfirmTypeChange("$$posts", "key Tag") }))
		update(t, c, tags.Elements(Object, nothingMore))
		checkSelect(t, c, "Elements", "$$posts", L{1500}, find(tags.Tag{ID: tags.Middle})...)
	})

	t.Run("omitted at first", func(t *testing.T) {
		dir := unpackArchive(t, "second/tags") + "/library"
		c := NewCluster(OnDisk(dir))
		launch(t, c, 1, Module("Elements", func(setup *Setup, _ *Topologies) { setup.DeclareTypes(tags.Tag{}) }))
		if err := c.Close(); err != nil {
			t.Fatal(err)
		}
		c = NewCluster(OnDisk(dir))
		defer c.Close()
		wantKeysRefused(t, c)
	})

	t.Run("migrated", func(t *testing.T) {
		c := openTags(t)
		wantKeysRefused(t, c)
		launch(t, c, 1, migratedElements)
		checkSelect(t, c, "Elements", "$$posts", L{1500}, find(tags.New(tags.Middle))...)
	})
}

// A worker's keys count as checked only once the update that migrates them can no longer be rolled back.
func TestRolledBackMigrationOfKeys(t *testing.T) {
	dir := unpackArchive(t, "second/tags") + "/library"
	withWorker := func(cfg engine.Config, use func(w *engine.Cluster) error) error {
		cfg.Dir = dir
		w, err := engine.New(cfg)
		if err != nil {
			t.Fatal(err)
		}
		return errors.Join(use(w), w.Close())
	}
	var after []byte
	readMetadata := func(w *engine.Cluster) (err error) {
		after, err = w.ModuleMetadata(t.Context(), "Elements")
		return err
	}
	start := func(def *ModuleDef) func(w *engine.Cluster) error {
		return func(w *engine.Cluster) error {
			m, err := ramabridge.Module(def)
			if err != nil {
				t.Fatal(err)
			}
			return w.Launch(t.Context(), m, engine.Launch{Tasks: 1, Threads: 1, After: after})
		}
	}
	provisional := engine.Config{Hold: make(chan struct{})}
	unchanged := tags.Elements(Object, nothingMore)
	if err := errors.Join(withWorker(engine.Config{}, readMetadata),
		withWorker(provisional, start(migratedElements))); err != nil {
		t.Fatal(err)
	}
	if err := withWorker(engine.Config{}, start(unchanged)); err == nil || !strings.Contains(err.Error(), "key Tag") {
		t.Fatalf("after the rollback: got %v, want a refusal", err)
	}

	confirmed := tags.Elements(Object, func(setup *Setup) { setup.ConfirmTypeChange("$$posts", "key Tag") })
	err := withWorker(provisional, func(w *engine.Cluster) error {
		return errors.Join(start(confirmed)(w), w.MarkFinal("Elements"), readMetadata(w))
	})
	if err := errors.Join(err, withWorker(engine.Config{}, start(unchanged))); err != nil {
		t.Errorf("after a final update: %v", err)
	}
}

func TestValueWithoutItsUnexportedFields(t *testing.T) {
	c := openTags(t)
	launch(t, c, 1, tags.Values)
	checkSelect(t, c, "Values", "$$posts", L{tags.Tag{ID: tags.Middle}}, Key(tags.Middle, "tags"))
}

// A program that uses the library reveals such a type only when it converts a value.
func TestKeyOfUndeclaredType(t *testing.T) {
	var warnings []string
	defer func(old func(string)) { value.Warn = old }(value.Warn)
	value.Warn = func(text string) { warnings = append(warnings, text) }
	c := openTags(t)
	launch(t, c, 1, tags.Hidden)
	checkSelect(t, c, "Hidden", "$$posts", L{1500}, Key(tags.Middle), SetElem(tags.Tag{ID: tags.Middle}), Key("id"))
	if !slices.ContainsFunc(warnings, func(text string) bool { return strings.Contains(text, "$$posts (key Tag)") }) {
		t.Errorf("got the warnings %q", warnings)
	}
}
