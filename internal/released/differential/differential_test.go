//go:build unix && medium

package differential

import (
	"bytes"
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"hash/crc32"
	"maps"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

var (
	seed     = flag.Uint64("seed", 0, "compare with the latest release on the probes of this seed")
	tree     = flag.String("tree", root, "the source to compare with the release")
	failures = flag.Bool("failures", false, "log why probes failed on the release")
)

const root = "../../.."

func TestMain(m *testing.M) {
	program.ServeIfChild()
	suite.Configure(2)
	os.Exit(m.Run())
}

// A family is a set of generated probes.
type family struct {
	name string
	// probes has the text of each probe, by ID.
	probes map[string]string
	run    func(t *testing.T, v *version) results
}

// A result is the outcome of a probe. Values is irrelevant if Err is set.
type result struct {
	Err    string            `json:"err,omitempty"`
	Values map[string]string `json:"values,omitempty"`
}

// results are indexed by the ID of the probe.
type results map[string]result

func (rs results) set(id, key, value string) {
	r := rs[id]
	if r.Values == nil {
		r.Values = map[string]string{}
	}
	r.Values[key] = value
	rs[id] = r
}

// A generator makes the random choices of one family.
type generator struct{ *rand.Rand }

func newGenerator(seed uint64) generator { return generator{rand.New(rand.NewPCG(seed, 0))} }

func (g generator) oneIn(n int) bool { return g.IntN(n) == 0 }

func pick[T any](g generator, choices ...T) T { return choices[g.IntN(len(choices))] }

func TestLatestRelease(t *testing.T) {
	if *seed == 0 {
		t.Skip("builds the release: pass -seed")
	}
	values, edits := valueProbes(newGenerator(*seed), 800), editProbes(newGenerator(*seed), 60)
	calls, outages := outageProbes(newGenerator(*seed), 30)
	release, current := latestRelease(t), buildTree(t)
	for _, v := range []*version{release, current} {
		v.buildDriver(t, values, edits, calls)
	}
	for _, f := range []family{
		values.compiled(), values.interpreted(), edits.compiled(), edits.interpreted(), outages,
		layoutProbes(newGenerator(*seed), 80), commandProbes(t, newGenerator(*seed), release.source, 30),
		terminalProbes(newGenerator(*seed)), successionProbes(newGenerator(*seed)),
		promptProbes(newGenerator(*seed), 60), courseProbes(newGenerator(*seed), 12), explainProbes(),
		rowProbes(newGenerator(*seed), 100), slowCallProbes(), clientVariableProbes(),
	} {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			compare(t, f, f.run(t, release), f.run(t, current))
		})
	}
}

// TestSample compares the current code with recorded results of the families that need no cluster and no build.
func TestSample(t *testing.T) {
	const file = "testdata/sample.jsonl"
	families := []family{
		valueProbes(newGenerator(1), 80).interpreted(), editProbes(newGenerator(1), 5).interpreted(),
		layoutProbes(newGenerator(1), 10),
	}
	if released.Recording() {
		recordSample(t, file, families)
	}
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	for _, f := range families {
		t.Run(f.name, func(t *testing.T) {
			t.Parallel()
			recorded := results{}
			for line := range strings.Lines(string(text)) {
				var r recording
				if err := json.Unmarshal([]byte(line), &r); err != nil {
					t.Fatal(err)
				}
				if r.Release == released.Latest() && r.Family == f.name && r.Digest == digest(f.probes[r.ID]) {
					recorded[r.ID] = r.result
				}
			}
			if len(recorded) != len(f.probes) {
				t.Fatalf("%s does not have these probes for %s: run this test with -record", file, released.Latest())
			}
			compare(t, f, recorded, f.run(t, &version{name: "the tree"}))
		})
	}
}

// A recording is a line of the sample. Digest identifies the text of the probe.
type recording struct {
	Release string `json:"release"`
	Family  string `json:"family"`
	ID      string `json:"id"`
	Digest  string `json:"digest"`
	result
}

func digest(probe string) string { return fmt.Sprintf("%08x", crc32.ChecksumIEEE([]byte(probe))) }

func recordSample(t *testing.T, file string, families []family) {
	var out bytes.Buffer
	v := latestRelease(t)
	for _, f := range families {
		got := f.run(t, v)
		for _, id := range slices.Sorted(maps.Keys(f.probes)) {
			r := got[id]
			if r.Err != "" {
				r = result{Err: "failed"} // the message can contain temporary paths
			}
			line, _ := json.Marshal(recording{v.name, f.name, id, digest(f.probes[id]), r})
			out.Write(append(line, '\n'))
		}
	}
	if err := os.WriteFile(file, out.Bytes(), 0o644); err != nil {
		t.Fatal(err)
	}
}

// maxReported limits the probes that one comparison prints. The shortest come first.
const maxReported = 8

// compare fails the test if a probe that succeeded on the release now fails, or has a difference without a correction.
func compare(t *testing.T, f family, want, got results) {
	release := released.Latest()
	ids := slices.Sorted(maps.Keys(f.probes))
	slices.SortStableFunc(ids, func(a, b string) int { return len(f.probes[a]) - len(f.probes[b]) })
	succeeded, broken, corrected := 0, 0, map[string]int{}
	for _, id := range ids {
		if want[id].Err != "" {
			if *failures {
				t.Logf("probe %s failed on %s: %.300s", id, release, want[id].Err)
			}
			continue
		}
		if len(want[id].Values) == 0 {
			t.Fatalf("probe %s has no result on %s:\n%s", id, release, f.probes[id])
		}
		succeeded++
		err := checkResult(corrections, want[id], got[id], corrected)
		if err == nil {
			continue
		}
		if broken++; broken <= maxReported {
			t.Errorf("probe %s differs from %s:\n%v\n\n%s", id, release, err, f.probes[id])
		}
	}
	t.Logf("%s: %d of %d probes succeeded, of which %d are broken; corrected values: %v",
		release, succeeded, len(ids), broken, corrected)
	if 3*succeeded < len(ids) {
		t.Errorf("too few probes succeeded on %s; the shortest has the result %v", release, want[ids[0]])
	}
}

// checkResult returns the differences that no correction covers, and counts the others. New keys are allowed.
func checkResult(intended []correction, want, got result, corrected map[string]int) error {
	var differences []difference
	for _, key := range slices.Sorted(maps.Keys(want.Values)) {
		now, exists := got.Values[key]
		if !exists {
			now = missing
		}
		if now != want.Values[key] {
			differences = append(differences, difference{key, want.Values[key], now, got.Values})
		}
	}
	if got.Err != "" {
		differences = []difference{{key: failure, now: got.Err}}
	}
	var problems []error
	for _, d := range differences {
		i := slices.IndexFunc(intended, func(c correction) bool { return c.covers(d) })
		if i >= 0 {
			corrected[intended[i].name]++
		} else {
			problems = append(problems, fmt.Errorf("%s was %q, and is now %q", d.key, d.was, d.now))
		}
	}
	return errors.Join(problems...)
}
