package node

import (
	"log/slog"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
)

func TestProblemLog(t *testing.T) {
	var l problemLog
	var out strings.Builder
	log := slog.New(slog.NewTextHandler(&out, nil))
	failing := []status.Problem{{Kind: status.RecordsFailing, Topology: "s", Text: "two\nlines"}}
	for i, step := range []struct {
		found    []status.Problem
		complete bool
		count    int
		logged   string
	}{
		{failing, true, 0, ""},
		{nil, true, 0, ""}, // a retry has succeeded
		{failing, true, 0, ""},
		{failing, true, 1, "problem started"},
		{failing, true, 1, ""},
		{nil, false, 1, ""}, // a worker has not answered
		{failing, true, 1, ""},
		{nil, true, 0, "problem ended"},
		{failing, true, 0, ""},
		{failing, true, 1, "problem started"},
	} {
		out.Reset()
		l.update(log, "M", step.found, step.complete)
		count, lines := l.counts()["M"]["records_failing"], strings.Count(out.String(), "\n")
		if count != step.count || lines != min(1, len(step.logged)) || !strings.Contains(out.String(), step.logged) {
			t.Errorf("check %d: counted %d and logged %q, want %d and %q", i, count, &out, step.count, step.logged)
		}
	}
	if l.remove(log, "M"); len(l.counts()) > 0 || !strings.Contains(out.String(), "problem ended") {
		t.Errorf("a destroyed module has the gauges %v, and logs %q", l.counts(), &out)
	}
}
