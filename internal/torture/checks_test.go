//go:build medium

package torture

import (
	"bytes"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestCompareRows(t *testing.T) {
	ops := []*op{
		{Key: "k", Value: 5, Rows: 1, Copies: 1}, {Key: "k", Value: 3, Rows: 2, Copies: 1}, {Key: "k", Value: 9, Rows: 3},
	}
	for _, c := range []struct {
		rows map[int64]int64
		want string
	}{
		{map[int64]int64{0: 5, 1: 3}, ""},
		{map[int64]int64{0: 5}, "lost"},
		{map[int64]int64{0: 3, 1: 3}, "lost"},
		{map[int64]int64{0: 9, 1: 3}, "phantom"},
		{map[int64]int64{0: 5, 1: 3, 2: 9}, "phantom"},
	} {
		got := ""
		if v := compareRows(value.TaskOf("k", layout.Tasks), ops, c.rows); v != nil {
			got = v.Kind
		}
		if got != c.want {
			t.Errorf("rows %v: got %q, want %q", c.rows, got, c.want)
		}
	}
}

func TestBackupNeedsOnlyEarlierAppends(t *testing.T) {
	h := newHistory(time.Now())
	h.add(&op{Depot: "*d", Record: "before", Return: 9, Outcome: acknowledged})
	h.add(&op{Depot: "*d", Record: "during", Return: 11, Outcome: acknowledged})
	h.add(&op{Depot: "*d", Record: "rejected", Return: 11, Outcome: rejected})
	for records, want := range map[string]string{
		"before": "", "before during": "", "during": "lost", "before rejected": "phantom", "before after": "phantom",
	} {
		saved, got := map[string]int{}, ""
		for _, record := range strings.Fields(records) {
			saved[record]++
		}
		for _, v := range checkDepot("*d", h.asOf(10).ops, saved) {
			got += v.Kind
		}
		if got != want {
			t.Errorf("a backup with %q: got %q, want %q", records, got, want)
		}
	}
	if h.ops[1].Outcome != acknowledged || h.ops[0].Copies != 0 {
		t.Error("the check has changed the run's history")
	}
}

func TestLongRecordsKeepTheirIdentity(t *testing.T) {
	long := strings.Repeat("x", 1000)
	if a, b := recordName(long+"a"), recordName(long+"b"); a == b || len(a) > 200 {
		t.Errorf("got %s and %s", a, b)
	}
}

func TestLadderLimitsItsRate(t *testing.T) {
	l := newSizeCycle(10, 100, 300)
	for n, c := range []struct {
		elapsed time.Duration
		burst   bool
		want    int
	}{{0, false, 100}, {29, false, 0}, {30, false, 300}, {30, true, 100}, {30, true, 300}, {30, true, 0}} {
		if got := l.take(c.elapsed*time.Second, c.burst); got != c.want {
			t.Errorf("call %d: got %d, want %d", n, got, c.want)
		}
	}
}

func TestDamageHitsOnlyNewWrites(t *testing.T) {
	const old, written = 1000, 50_000
	path, padding := filepath.Join(t.TempDir(), "000004.log"), make([]byte, 100_000)
	fill := func(n int) []byte { return append(bytes.Repeat([]byte{1}, n), padding[n:]...) }
	before, now := logFile{path, fill(old)}, logFile{path, fill(written)}
	for seed := range uint64(20) {
		for _, fault := range []string{flipLog, shortenLog, deleteLog} {
			if err := os.WriteFile(path, now.content, 0o600); err != nil {
				t.Fatal(err)
			}
			what, err := now.damage(fault, before, rand.New(rand.NewPCG(seed, 0)))
			if err != nil {
				t.Fatal(err)
			}
			after, err := os.ReadFile(path)
			intact := 0
			for intact < len(after) && after[intact] == now.content[intact] {
				intact++
			}
			if os.IsNotExist(err) != (fault == deleteLog) || fault != deleteLog && (intact < old || intact >= written) {
				t.Errorf("%s: %d bytes are intact (%v)", what, intact, err)
			}
		}
	}
}

func TestOutageCountsLateRecoveries(t *testing.T) {
	got := outageOf([]time.Duration{time.Second, PromisedOutage, 20 * time.Second})
	if want := (Outage{Count: 3, Late: 1, Pause: Pause{Median: 15, P99: 20, Max: 20}}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
