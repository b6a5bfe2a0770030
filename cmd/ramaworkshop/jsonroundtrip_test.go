//go:build unix

package main

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

const bankModule = `package bank

import "math"

import . "github.com/ramaworkshop/ramaworkshop/rama"

type (
	Deposit    struct{ Amount any }
	Withdrawal struct{ Amount any }
)

func NaN() float64 { return math.NaN() }

var Bank = Module("Bank", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", Random)
	setup.DeclareDepot("*copy", Random)
	s := topologies.Stream("s")
	s.DeclarePState("$$last", MapSchema(String, Object))
	s.Source("*in", "*v", LocalTransform("$$last", Key("k"), TermVal("*v")), AckReturn("*v"))
	s.Source("*copy", "*v", SubSource("*v", On(Deposit{}, Keys("*amount"), AckReturn("deposit"))))
	topologies.Query("same", In("*v"), "*v", OriginPartition())
})
`

// TestFaithfulJSON checks that JSON output preserves the types of values, and that saved records can be appended again.
// It also checks that both the CLI and the REST API warn about a record that no topology handles.
func TestFaithfulJSON(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "bank.go")
	if err := os.WriteFile(source, []byte(bankModule), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Bank is running", "deploy", "--action", "launch", "--source", source, "--tasks", "1")
	asJSON := func(args ...string) string {
		t.Helper()
		out, err := l.run(append(args, "--json", "--dir", l.dir)...)
		if err != nil {
			t.Fatalf("%s: %v: %s", args[0], err, out)
		}
		return out
	}

	const typed, want = `M{9: 20.0, 14: 9007199254740993}`, `{"14":9007199254740993,"9":20.0}`
	for _, args := range [][]string{
		{"append", "Bank", "*in", typed},
		{"select", "Bank", "$$last", `Key("k")`},
		{"query", "Bank", "same", typed},
		{"depot", "Bank", "*in", "--partition", "0"},
	} {
		if got := strings.Join(strings.Fields(asJSON(args...)), ""); !strings.Contains(got, want) {
			t.Errorf("%s prints %s, want %s", args[0], got, want)
		}
	}

	for _, record := range []string{`Deposit{5}`, `Withdrawal{Set{Deposit{[]byte{1}}, NaN(), NewUUID()}}`, `"exact:1"`} {
		l.expect("stored", "append", "Bank", "*in", record)
	}
	type savedRecord struct{ Type, Exact string }
	save := func(depot string) []savedRecord {
		var part struct{ Records []savedRecord }
		out := asJSON("depot", "Bank", depot, "--partition", "0", "--from", "0")
		if err := json.Unmarshal([]byte(out), &part); err != nil {
			t.Fatalf("%v: %s", err, out)
		}
		return part.Records
	}
	saved := save("*in")
	if len(saved) != 4 || saved[1] != (savedRecord{"Deposit", "exact:bank.Deposit{amount: 5}"}) ||
		saved[2].Type != "Withdrawal" || !strings.Contains(saved[2].Exact, "bank.Deposit{amount: 0x01}") {
		t.Fatalf("saved %+v", saved)
	}
	for _, r := range saved {
		outcome := "no topology handles it"
		if r.Type == "Deposit" {
			outcome = "deposit"
		}
		l.expect(outcome, "append", "Bank", "*copy", r.Exact)
	}
	if restored := save("*copy"); !slices.Equal(restored, saved) {
		t.Errorf("restored %+v, want %+v", restored, saved)
	}

	for _, body := range []string{`{"data": {"amount": 5}}`, `{"data": 5, "ackLevel": "none"}`} {
		status, got := l.post(l.baseURL()+"/rest/Bank/depot/*copy/append", body, "")
		if status != 200 || !strings.HasPrefix(got, `{"warning":"no topology handles`) || !strings.Contains(got, "Deposit") {
			t.Errorf("%s: got %d %s, want a warning", body, status, got)
		}
	}
}
