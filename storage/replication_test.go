package storage

import (
	"errors"
	"testing"
)

type committer struct {
	db  *DB
	err error
}

func (c *committer) Confirm() error { return c.err }

func (c *committer) Commit(batch []byte) error {
	b := c.db.NewBatch()
	defer b.Close()
	return errors.Join(b.Add(batch), c.db.ApplyUnsynced(b), c.err)
}

func setKeys(db *DB, keys ...[]byte) error {
	b := db.NewBatch()
	defer b.Close()
	for _, key := range keys {
		b.Set(key, key)
	}
	return db.Apply(b)
}

func expectKey(t *testing.T, db *DB, key []byte, want bool) {
	t.Helper()
	if _, found, err := db.Get(nil, key); found != want || err != nil {
		t.Errorf("key %q: found %v, %v", key, found, err)
	}
}

func openForTest(t *testing.T, o Options) *DB {
	t.Helper()
	db, err := Open(o)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { db.Close() })
	return db
}

func TestHandleFailsWithoutItsStore(t *testing.T) {
	db := openForTest(t, Options{})
	c := &committer{db: db}
	handle := db.Through(c)
	if err := errors.Join(setKeys(handle, MetaKey("a")), handle.Confirm()); err != nil {
		t.Fatal(err)
	}
	expectKey(t, handle, MetaKey("a"), true)

	c.err = errors.New("deposed")
	if err := setKeys(handle, MetaKey("b")); !errors.Is(err, ErrUnsure) {
		t.Errorf("a failed commit: %v", err)
	}
	c.err = nil
	if _, _, err := handle.Get(nil, MetaKey("a")); err == nil || handle.Confirm() == nil {
		t.Error("the handle works after a failure")
	}
	if err := errors.Join(handle.Close(), setKeys(db, MetaKey("c"))); err != nil {
		t.Errorf("the store: %v", err)
	}
}

func TestExportAndImport(t *testing.T) {
	row, scratch := TaskPrefix(1, 0, SpaceRows), TaskPrefix(1, 0, SpaceScratch)
	for _, o := range []Options{{}, {Dir: t.TempDir()}} {
		from, to := openForTest(t, Options{}), openForTest(t, o)
		err := errors.Join(setKeys(from, MetaKey("new"), row, scratch, GroupKey("g"), LogPrefix(), ReplicaKey("theirs")),
			setKeys(to, MetaKey("old"), LogPrefix(), ReplicaKey("own")))
		export, err2 := from.Export()
		tables, err3 := to.Import()
		if err := errors.Join(err, err2, err3, setKeys(from, MetaKey("later"))); err != nil {
			t.Fatal(err)
		}
		for more := true; more && err == nil; {
			more, err = export.Next(func(key, val []byte) bool {
				err2 = errors.Join(err2, tables.Set(key, val))
				return false
			})
		}
		export.Close()
		expectKey(t, to, row, false)
		if err := errors.Join(err, err2, tables.Install()); err != nil {
			t.Fatal(err)
		}
		for _, key := range [][]byte{MetaKey("new"), row, GroupKey("g"), ReplicaKey("own")} {
			expectKey(t, to, key, true)
		}
		for _, key := range [][]byte{MetaKey("old"), MetaKey("later"), scratch, LogPrefix(), ReplicaKey("theirs")} {
			expectKey(t, to, key, false)
		}
	}
}
