package task

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestScratchIsLeftByNobody checks that a restart deletes the rows spilled by all threads, even if the module now has
// fewer threads.
func TestScratchIsLeftByNobody(t *testing.T) {
	db, err := storage.Open(storage.Options{})
	if err != nil {
		t.Fatal(err)
	}
	defer db.Close()
	b := db.NewBatch()
	defer b.Close()
	var keys [][]byte
	for thread := range 4 {
		keys = append(keys, append(storage.TaskPrefix(1, thread, storage.SpaceScratch), "row"...))
		b.Set(keys[thread], nil)
	}
	if err := db.Apply(b); err != nil {
		t.Fatal(err)
	}
	th, err := NewThread(&Env{Program: &Program{ID: 1, Tasks: 4, Threads: 1}, DB: db, Spill: db, Room: 1}, 0)
	if err != nil {
		t.Fatal(err)
	}
	defer th.batch.Close()
	for thread, key := range keys {
		if _, exists, err := db.Get(nil, key); exists || err != nil {
			t.Errorf("the rows of thread %d are there still, %v", thread, err)
		}
	}
}
