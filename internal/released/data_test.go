package released

import (
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/released/testdata/first/shop"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func launch(t *testing.T, c *Cluster, tasks int, ms ...*ModuleDef) {
	t.Helper()
	for _, m := range ms {
		if err := c.Launch(t.Context(), m, Launch{Tasks: tasks, Threads: min(2, tasks)}); err != nil {
			t.Fatal(err)
		}
	}
}

func update(t *testing.T, c *Cluster, m *ModuleDef) {
	t.Helper()
	if err := c.Update(t.Context(), m); err != nil {
		t.Fatal(err)
	}
}

func mustAppend(t *testing.T, c *Cluster, module, depot string, v any) Acks {
	t.Helper()
	acks, err := c.Depot(module, depot).Append(t.Context(), v)
	// The stored data includes a record whose processing always fails. If the new record lands in the same batch, both
	// are rolled back and Append returns an error. In that case, wait until the topology has retried the new record.
	if m, ok := v.(M); ok && err != nil && strings.Contains(err.Error(), "another record in the same batch") {
		suite.Eventually(t, "the record has been retried", func() bool {
			seen, err := c.PState(module, "$$seen").PKey(m["a"]).SelectOne(t.Context(), Key(m["n"]))
			return err == nil && seen != nil
		})
		return nil
	}
	if err != nil {
		t.Fatalf("append %v to %s: %v", v, depot, err)
	}
	return acks
}

func checkSelect(t *testing.T, c *Cluster, module, pstate string, want any, path ...Nav) {
	t.Helper()
	if vs, err := c.PState(module, pstate).Select(t.Context(), path...); err != nil || !Equal(L(vs), want) {
		t.Errorf("%s %v is %v, %v, want %v", pstate, path, vs, err, want)
	}
}

func contents(t *testing.T, c *Cluster) string {
	t.Helper()
	text, err := shop.Contents(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	return text
}

// checkLines compares two texts line by line.
func checkLines(t *testing.T, got, want string) {
	t.Helper()
	g, w := strings.Split(got, "\n"), strings.Split(want, "\n")
	for i := range max(len(g), len(w)) {
		if i >= len(g) || i >= len(w) || g[i] != w[i] {
			t.Fatalf("line %d of %d is\n%s\nwant, of %d,\n%s", i+1, len(g), lineAt(g, i), len(w), lineAt(w, i))
		}
	}
}

func lineAt(lines []string, i int) string {
	if i < len(lines) {
		return lines[i]
	}
	return "nothing"
}

// TestData checks that the data written by the first release is complete, and survives appends, updates and a restart.
func TestData(t *testing.T) {
	want, err := os.ReadFile("testdata/first/contents.txt")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"closed", "killed"} {
		t.Run(name, func(t *testing.T) {
			dir := unpackTemp(t, name)
			c := NewCluster(OnDisk(dir))
			defer func() { c.Close() }()
			launch(t, c, shop.Tasks, shop.Shop(false), shop.Reader(), shop.Diary(true))
			launch(t, c, 1, shop.Moving(shop.Going))
			checkLines(t, contents(t, c), string(want))
			checkResumes(t, c)
			before := contents(t, c)
			if err := c.Close(); err != nil {
				t.Fatal(err)
			}
			c = NewCluster(OnDisk(dir))
			launch(t, c, shop.Tasks, shop.Shop(false), shop.Reader(), shop.Diary(true))
			launch(t, c, 1, shop.Moving(shop.Moved))
			checkLines(t, contents(t, c), before)
			checkMigrated(t, c, 61)
			checkSelect(t, c, "Diary", "$$days", L{"day 20"}, Key(20))
			// Fix the module, and check that it processes the record that has been failing since the first release.
			update(t, c, shop.Shop(true))
			suite.Eventually(t, "the bad record is processed", func() bool {
				v, err := c.PState("Shop", "$$values").SelectOne(t.Context(), Key("bad"))
				return err == nil && v == "mended"
			})
		})
	}
}

// checkResumes checks that each module still works, and picks up where its stored data left off.
func checkResumes(t *testing.T, c *Cluster) {
	t.Helper()
	n := len(shop.Writes())
	acks := mustAppend(t, c, "Shop", "*in", M{"n": n, "to": "private", "a": "sum", "v": 5})
	if acks != nil && !Equal(acks["keep"], 50) {
		t.Errorf("the private sum is %v", acks)
	}
	mustAppend(t, c, "Shop", "*in", M{"n": n + 1, "to": "orders", "a": "c1", "b": 1, "c": "new", "v": "order 10"})
	checkSelect(t, c, "Shop", "$$orders", L{1.0, 7.0, "new"}, Key("c1", 1), MapKeys)
	mustAppend(t, c, "Shop", "*in", M{"n": n + 2, "to": "friends", "a": "p1", "v": "p0"})
	checkSelect(t, c, "Shop", "$$people", L{"p0", "p1", "p5", "p9"}, Key("p1", "friends"), All)
	mustAppend(t, c, "Shop", "*global", "last")
	checkSelect(t, c, "Shop", "$$total", L{100 + len(shop.Values()) + 1}, Stay)

	// In the stored test data, the Reader module was launched just before record n-1 was appended. Check that Reader
	// has processed the records from n-1 onward, but not record n-2.
	suite.Eventually(t, "Reader has read on", func() bool {
		for i := range 4 {
			v, err := c.PState("Reader", "$$read").SelectOne(t.Context(), Key(n-1+i))
			if err != nil || v == nil {
				return false
			}
		}
		return true
	})
	checkSelect(t, c, "Reader", "$$read", L{nil}, Key(n-2))

	mustAppend(t, c, "Diary", "*notes", M{"day": 20, "note": "day 20"})
	var notes L
	for day := range 21 {
		note := fmt.Sprint("day ", day)
		notes = append(notes, note)
		checkSelect(t, c, "Diary", "$$days", L{note}, Key(day))
		size := M{"size": len(note)}
		if day >= 10 {
			size = M{"late": true}
		}
		checkSelect(t, c, "Diary", "$$sizes", L{size}, Key(day))
	}
	all, err := c.PState("Diary", "$$notes").SelectOne(t.Context(), Stay)
	if err != nil {
		t.Fatal(err)
	}
	in := map[any]bool{}
	for _, note := range all.([]any) {
		in[note] = true
	}
	if len(in) != len(notes) {
		t.Errorf("the notes are %v, %d of them", all, len(in))
	}

	mustAppend(t, c, "Moving", "*in", "n60")
	checkMigrated(t, c, 61)
	suite.Eventually(t, "the migrations have come to their end", func() bool {
		ms, err := c.Migrations(t.Context(), "Moving")
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range ms {
			// The stored error of the stuck version stays until the task has continued that migration.
			if m.Err != "" && !strings.HasSuffix(m.Err, "half way") {
				t.Fatalf("%+v", m)
			}
			if m.Err != "" || m.Done < m.Tasks {
				return false
			}
		}
		return len(ms) == 3
	})
	checkMigrated(t, c, 61)
	update(t, c, shop.Moving(shop.Moved))
	checkMigrated(t, c, 61)
}

// checkMigrated checks that all n values of the module "Moving" read as strings, which is their migrated form. This
// must hold even while the migrations are still running.
func checkMigrated(t *testing.T, c *Cluster, n int) {
	t.Helper()
	var want L
	for i := range n {
		v := fmt.Sprint("n", i)
		want = append(want, v)
		checkSelect(t, c, "Moving", "$$map", L{v}, Key(i+1))
		checkSelect(t, c, "Moving", "$$nested", L{v}, Key(i, 1))
	}
	if vs, err := c.Depot("Moving", "*in").Read(t.Context(), 0, 0, int64(n)); err != nil || !Equal(L(vs), want) {
		t.Errorf("the records are %v, %v", vs, err)
	}
}

// TestTrimmedData checks that a depot trimmed by the first release keeps its offsets and its stored retention limit.
// The stored limit (2 records) must override the one that the module declares (10).
func TestTrimmedData(t *testing.T) {
	for _, name := range []string{"closed", "killed"} {
		t.Run(name, func(t *testing.T) {
			clock := StartSimTime()
			defer clock.Close()
			c := NewCluster(OnDisk(unpackTemp(t, name)))
			defer c.Close()
			launch(t, c, 1, shop.Short())
			log := c.Depot("Short", "*log")
			if vs, err := log.Read(t.Context(), 0, 38, 50); err != nil || len(vs) != 12 || !Equal(vs[0], 38) {
				t.Errorf("the records are %v, %v", vs, err)
			}
			checkSelect(t, c, "Short", "$$n", L{50}, Stay)
			for i := range 10 {
				mustAppend(t, c, "Short", "*log", 50+i)
			}
			checkSelect(t, c, "Short", "$$n", L{60}, Stay)
			clock.Advance(time.Hour)
			if at, err := log.PartitionInfo(t.Context(), 0); err != nil || at.Start < 57 || at.End != 60 {
				t.Errorf("after trimming there are %v, %v", at, err)
			}
		})
	}
}
