package live_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"runtime"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/answertest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// These tests of answertest are here because this package's test binary already contains it.

func TestSharedVerdictsAreNeverStale(t *testing.T) {
	if runtime.GOOS == "windows" {
		t.Skip("the fake grader is a shell script: run the test on Linux or macOS")
	}
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	root, grader := t.TempDir(), filepath.Join(t.TempDir(), "grader")
	for _, c := range []struct {
		name, version, id, answer, finding string
		damage, reused                     bool
	}{
		{"first grading", "1", "a", "x", "no-hop", false, false},
		{"no change", "1", "a", "x", "no-hop", false, true},
		{"other answer", "1", "a", "y", "no-hop", false, false},
		{"other exercise", "1", "b", "x", "no-hop", false, false},
		{"other grader", "2", "a", "x", "no-hop", false, false},
		{"timeout", "2", "a", "z", "deadline", false, false},
		{"after the timeout", "2", "a", "z", "no-hop", false, false},
		{"damaged file", "2", "a", "z", "no-hop", true, false},
		{"repaired file", "2", "a", "z", "no-hop", false, true},
	} {
		var reply bytes.Buffer
		result := grade.Result{Checks: []grade.Check{{Code: c.finding}}}
		must(answertest.Encode(&reply, &exercises.Verdict{Result: result, Output: c.name}))
		must(os.WriteFile(grader+".reply", reply.Bytes(), 0o644))
		must(os.WriteFile(grader, fmt.Appendf(nil, "#!/bin/sh\ncat \"$0.reply\" # %s\n", c.version), 0o755))
		if c.damage {
			files, err := filepath.Glob(filepath.Join(root, "*", "*"))
			must(err)
			for _, file := range files {
				must(os.Truncate(file, 40))
			}
		}
		cache, err := answertest.OpenCache(root, grader)
		must(err)
		v, err := cache.Grade(t.Context(), c.id, exercises.Wrong{Text: []byte(c.answer), Finding: "no-hop"})
		must(err)
		if reused := v.Output != c.name; reused != c.reused {
			t.Errorf("%s: got the verdict of %q; want reuse: %v", c.name, v.Output, c.reused)
		}
	}
}

func TestSharedVerdictsEqualFreshOnes(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	shared := answertest.Open(t)
	for _, id := range []string{"share-list", "four-edits", "exactly-once", "subindex"} {
		whole := func(verdicts answertest.Verdicts) []byte {
			v := verdicts.Of(t, id, exercises.All().Find(id).Wrong()[0])
			v.DurationMS = 0
			for _, e := range v.Journal {
				e.Millis = 0 // a TestPState uses the wall clock
			}
			data, err := json.Marshal([]any{v, v.Labels, v.Journal})
			if err != nil {
				t.Fatal(err)
			}
			return data
		}
		if got, want := whole(shared), whole(answertest.Verdicts{}); !bytes.Equal(got, want) {
			t.Errorf("%s: the shared verdict is\n%.2000s\nwant\n%.2000s", id, got, want)
		}
	}
}
