package program_test

import (
	"cmp"
	_ "embed"
	"encoding/json"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/history"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

//go:embed testdata/oraclegrader.go.txt
var oracleGrader []byte

var oraclePrograms = flag.Int("programs", 0, "number of programs for TestTracesAgainstLogs")

// Every line of a trace must occur in the log that the program has written itself: for the same record, attempt, row
// and call, with the same values, and in the same order.
func TestTracesAgainstLogs(t *testing.T) {
	t.Parallel()
	grader := program.NewGrader()
	t.Cleanup(func() { grader.Close() })
	e := &exercises.Exercise{ID: "oracle", Grader: oracleGrader}
	for seed := range cmp.Or(*oraclePrograms, suite.Few(t, 3, suite.Size(40, 500))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := generateLoggingProgram(uint64(seed))
			v, err := grader.Grade(t.Context(), e, []byte(strings.Join(g.lines, "\n")), exercises.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if err := checkAgainstLog(g, v); err != nil {
				for i, line := range g.lines {
					t.Log(i+1, line)
				}
				t.Fatal(err)
			}
		})
	}
}

// A logged statement has a Path such as "r1:2/row@14:3": record r1, attempt 2, and row 3 of line 14.
type logged struct {
	Line  int
	Path  string
	Texts []string
}

// traceReader follows a trace as a person does. A label applies until another one replaces it.
type traceReader struct {
	*loggingProgram
	log []logged
	// totals has the number of rows for each path that lacks its last number.
	totals map[string]int
	record string
	labels map[string]string
	// call is the label of the next line's function, and next the first entry of the log that the line can be.
	call string
	next int
}

var (
	headingText = regexp.MustCompile(`"(r\d)".*? on task \d(?:, attempt (\d))?`)
	labelText   = regexp.MustCompile(`(row|iteration|call) (\d+ of \d+)(?: from line (\d+))?`)
	// asides are the parts of a text that are not values.
	asides = regexp.MustCompile(`^iteration \d+ of \d+, | ?\((rolled back|[^()]*\d of \d[^()]*)\)|` +
		`; (the first attempt|only in the retry|written on task|the record ended here)[^;(]*`)
	writtenKey = regexp.MustCompile(`\["k(\d)"\]: `)
)

func checkAgainstLog(g *loggingProgram, v *exercises.Verdict) error {
	i := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Code == "wrong" && c.Trace != nil })
	if i < 0 {
		return fmt.Errorf("no trace: %+v", v.Result)
	}
	r, trace := traceReader{loggingProgram: g, totals: map[string]int{}}, *v.Checks[i].Trace
	for _, e := range v.Journal {
		if e.Kind != journal.Print {
			continue
		}
		var part []logged
		if err := json.Unmarshal([]byte(e.Text), &part); err != nil {
			return err
		}
		r.log = append(r.log, part...)
	}
	for _, l := range r.log {
		end := strings.LastIndex(l.Path, ":")
		n, _ := strconv.Atoi(l.Path[end+1:])
		r.totals[l.Path[:end]] = max(r.totals[l.Path[:end]], n)
	}
	text := ""
	for _, s := range trace {
		text += fmt.Sprintln(s.Depth, s.At, s.Text)
	}
	for _, s := range trace {
		if err := r.read(s); err != nil {
			return fmt.Errorf("%w: %s %s\n%s", err, s.At, s.Text, text)
		}
	}
	place := regexp.MustCompile(`\$\$.\[\d+\]`).FindString(v.Checks[i].Finding)
	// Each key is an index of the log. A microbatch rolls back all but its last attempt.
	key, _ := strconv.Atoi(strings.Trim(place, "$pm[]"))
	record, _, _ := strings.Cut(r.log[key].Path, ":")
	isRolledBack := g.isMicrobatch && !strings.HasPrefix(r.log[key].Path, fmt.Sprint(record, ":", r.totals[record]))
	if !strings.Contains(text, place) && !isRolledBack || len(trace) > history.MaxSteps {
		return fmt.Errorf("the trace is too long, or lacks the write of %s:\n%s", place, text)
	}
	return nil
}

func (r *traceReader) read(s history.Step) error {
	if m := headingText.FindStringSubmatch(s.Text); s.Depth == 0 && m != nil {
		r.record, r.labels, r.next = m[1]+":"+cmp.Or(m[2], "1"), map[string]string{}, 0
		return nil
	}
	var line int
	_, _ = fmt.Sscanf(s.At, "main.go:%d", &line) // a note has no line
	if r.call != "" && s.Depth > 1 {
		r.labels[fmt.Sprint("call@", r.function[line])] = r.call
	}
	r.call = ""
	for _, m := range labelText.FindAllStringSubmatch(s.Text, -1) {
		if m[1] == "call" {
			r.call = m[2]
		} else {
			r.labels[m[1]+"@"+cmp.Or(m[3], fmt.Sprint(line))] = m[2]
		}
	}
	if m := writtenKey.FindStringSubmatch(s.Text); m != nil {
		if r.call != "" && r.call != m[1]+" of 3" {
			return fmt.Errorf("the call for another key")
		}
		r.call = m[1] + " of 3"
	}
	switch {
	case s.Text == "did not run":
		if slices.ContainsFunc(r.log, func(l logged) bool { return l.Line == line && r.isLabeled(l.Path) }) {
			return fmt.Errorf("a line that did run")
		}
	case s.At != "" && !strings.HasPrefix(s.Text, "put the record on task"):
		return r.find(line, asides.ReplaceAllString(s.Text, ""))
	}
	return nil
}

// find advances to the next entry of the log that a line describes.
func (r *traceReader) find(line int, text string) error {
	faults := []string{"a line that never ran", "false values", "a wrong order", "another row than the labels say"}
	nearest := 0
	for i, l := range r.log {
		isFalse := func(part string) bool {
			return !regexp.MustCompile("^(" + strings.Join(l.Texts, "|") + ")$").MatchString(part)
		}
		switch {
		case l.Line != line || !strings.HasPrefix(l.Path, r.record):
		case slices.ContainsFunc(strings.Split(text, "; "), isFalse):
			nearest = max(nearest, 1)
		case i < r.next:
			nearest = max(nearest, 2)
		case !r.isLabeled(l.Path):
			nearest = 3
		default:
			r.next = i
			return nil
		}
	}
	return fmt.Errorf("%s", faults[nearest])
}

// isLabeled reports whether the labels so far name each row of a path that has alternatives.
func (r *traceReader) isLabeled(path string) bool {
	parts := strings.Split(path, "/")
	for i := 1; i < len(parts); i++ {
		fan, number, _ := strings.Cut(parts[i], ":")
		total := r.totals[strings.Join(parts[:i], "/")+"/"+fan]
		if total > 1 && r.labels[fan] != fmt.Sprint(number, " of ", total) {
			return false
		}
	}
	return parts[0] == r.record
}
