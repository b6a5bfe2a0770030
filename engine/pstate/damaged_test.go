package pstate_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestDamagedTable causes a read error partway through a scan. Every reader must get the error, and must not mistake it
// for the end of the rows.
func TestDamagedTable(t *testing.T) {
	dir := t.TempDir()
	s := openIn(t, storage.Options{Dir: dir}, mapOf(long, sub(mapOf(long, str))))
	for i := range 20000 {
		s.must(n("Key", 1, i), n("TermVal", strings.Repeat("text ", 20)))
	}
	s.commit()
	if err := s.db.Close(); err != nil {
		t.Fatal(err)
	}
	s = openIn(t, storage.Options{Dir: dir}, mapOf(long, sub(mapOf(long, str))))
	// Read once, so that the storage engine opens the table file.
	s.want(`["`+strings.Repeat("text ", 20)+`"]`, n("Key", 1, 1))
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatal("no table was written", err)
	}
	for _, f := range tables {
		if info, err := os.Stat(f); err != nil || os.Truncate(f, info.Size()/4) != nil {
			t.Fatal(f, err)
		}
	}
	for name, ns := range map[string][]nav{
		"forward":  p(n("Key", 1), n("MapVals")),
		"backward": p(n("Key", 1), n("SortedMapRangeToEnd", path.RangeOptions{Max: int64(20000)})),
	} {
		c, err := path.Compile(ns)
		if err != nil {
			t.Fatal(err)
		}
		for _, v := range []pstate.View{pstate.Committed, pstate.Pending} {
			if err := s.p.Select(v, c, &path.Env{}, func(any) error { return nil }); err == nil {
				t.Errorf("%s, view %v: a select ended without an error", name, v)
			}
			paged := s.p.SelectPaged(&pstate.Pager{}, v, c, &path.Env{})
			for last := false; !last; {
				if _, last, err = paged.Page(); err != nil {
					break
				}
			}
			if err == nil {
				t.Errorf("%s, view %v: a paged select ended without an error", name, v)
			}
			paged.Close()
		}
	}
}
