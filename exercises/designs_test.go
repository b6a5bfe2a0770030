package exercises

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ramaworkshop/ramaworkshop/engine/cost"
)

// draftBrief returns a third-party brief with a designs.md, and without the files named in omitted.
func draftBrief(t *testing.T, designs string, omitted ...string) *Exercise {
	const dir = "01-basics/01-shop/"
	files := fstest.MapFS{"01-basics/chapter.md": {Data: []byte("# Basics\n")}}
	for name, text := range map[string]string{
		"exercise.md": "# Shop\n", "start.go": "start", "solution.go": "solution", "grader.go": "package main",
		"brief.go": "package main", "workload.go": "func Workload(", "right/ticks.go": "ticks", "right/bad.go": "bad",
		"designs.md": designs,
	} {
		files[dir+name] = &fstest.MapFile{Data: []byte(text)}
	}
	for _, name := range omitted {
		delete(files, dir+name)
	}
	c, err := Draft(files)
	if err != nil {
		t.Fatal(err)
	}
	return c.Find("shop")
}

const plainDesign = "## plain\r\n<!-- file: solution.go -->\r\n\r\nIt is\r\nsimple.\r\n"

func TestBadDesigns(t *testing.T) {
	for _, c := range []struct{ text, omitted, want string }{
		{"# Designs\n", "", "names no design"},
		{"## a\nText.", "", `design "a" has no file`},
		{"## a\n<!-- file: right/none.go -->\nText.", "", "unknown file right/none.go"},
		{"## a\n<!-- file: start.go -->\nText.", "", "unknown file start.go"},
		{"## a\n<!-- file: solution.go -->\n", "", `design "a" has no text`},
		{"## yours\n<!-- file: solution.go -->\nText.", "", "cannot name a design"},
		{plainDesign + plainDesign, "", "cannot name a design"},
		{plainDesign, "brief.go", "only a brief with a workload"},
		{plainDesign, "workload.go", "only a brief with a workload"},
	} {
		errs := draftBrief(t, c.text, c.omitted).Unread()
		if got := fmt.Sprint(errs); len(errs) != 1 || !strings.Contains(got, "01-shop/designs.md: ") ||
			!strings.Contains(got, c.want) {
			t.Errorf("%q: got %s, want %q", c.text, got, c.want)
		}
	}
}

// costGrader has a cost report for each program, and counts the measurements.
type costGrader struct {
	reports  map[string]*cost.Report
	measured int
}

func (*costGrader) Warm() error { return nil }

func (g *costGrader) Grade(_ context.Context, e *Exercise, file []byte, _ Options) (*Verdict, error) {
	g.measured++
	v := NewVerdict(e)
	v.Cost = g.reports[string(file)]
	return v, nil
}

func TestThirdPartyDesignsAreCompared(t *testing.T) {
	e := draftBrief(t, plainDesign+"## ticks\n<!-- file: right/ticks.go -->\nIt lags.\n"+
		"## bad\n<!-- file: right/bad.go -->\nIt fails the workload.\n")
	report := func(hops, rowsRead float64, idle ...cost.Operation) *cost.Report {
		buy := cost.Operation{Name: "Buy", Counts: cost.Counts{Hops: hops, RowsRead: rowsRead}, Growth: &cost.Growth{}}
		return &cost.Report{Scale: &cost.Scale{}, Operations: append([]cost.Operation{buy}, idle...)}
	}
	g := &costGrader{reports: map[string]*cost.Report{
		"own": report(40, 2.01), "solution": report(1, 2),
		"ticks": report(2, 2,
			cost.Operation{Name: "tick", Idle: true, Counts: cost.Counts{Hops: 7, Seeks: 8}},
			cost.Operation{Name: "later", Idle: true, Counts: cost.Counts{Hops: 7, Seeks: 9}}),
	}}
	own, err := e.Cost(t.Context(), g, []byte("own"), Options{})
	if err != nil || len(own.Notes) > 0 || own.Operations[0].Reference != nil || g.measured != 1 {
		t.Fatalf("a brief was compared with a reference: %+v, %v", own, err)
	}
	c, err := e.Compare(t.Context(), g, own, Options{})
	if err != nil {
		t.Fatal(err)
	}
	var got []string
	for _, d := range c.Designs {
		got = append(got, d.Name+": "+d.TradeOff)
	}
	for _, r := range c.Rows {
		got = append(got, fmt.Sprint(r.Operation, " ", r.Name, r.Values))
	}
	const want = "yours: |plain: It is simple.|ticks: It lags.|" +
		"Buy hops[40 1 2]|tick hops[0 0 7]|tick seeks[0 0 8]|later seeks[0 0 9]"
	if got := strings.Join(got, "|"); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	g.measured = 0
	if _, err := e.Compare(t.Context(), g, own, Options{}); err != nil || g.measured != 1 {
		t.Errorf("only the design without a report may be measured again, but %d were (%v)", g.measured, err)
	}
}

func TestBuiltInDesignsAreNotMeasured(t *testing.T) {
	e, g := All().Find("bike-hire"), &costGrader{}
	c, err := e.Compare(t.Context(), g, e.storedCost(e.Solution), Options{})
	if err != nil || len(c.Designs) != 4 || g.measured > 0 {
		t.Errorf("got %+v and %v after %d measurements", c, err, g.measured)
	}
}
