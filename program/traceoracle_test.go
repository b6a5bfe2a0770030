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
//
// The generator has no joins, custom aggregators, aggregations into a PState, nested queries or recover.
func TestTracesAgainstLogs(t *testing.T) {
	t.Parallel()
	grader := program.NewGrader()
	t.Cleanup(func() { grader.Close() })
	for seed := range cmp.Or(*oraclePrograms, suite.Few(t, 3, suite.Size(40, 500))) {
		t.Run(fmt.Sprint(seed), func(t *testing.T) {
			t.Parallel()
			g := generateLoggingProgram(uint64(seed))
			text := []byte(strings.Join(g.lines, "\n"))
			e := &exercises.Exercise{ID: "oracle", Start: text, Grader: oracleGrader} // the text calls the grader's loggers
			v, err := grader.Grade(t.Context(), e, text, exercises.Options{})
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

// A logged statement has a Path such as "r1:2/row@14:3": record r1, attempt 2, and row 3 of line 14. In a
// microbatch topology, "r1@12" is r1 as read by line 12, and "m5" is microbatch 5 itself.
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
	// statement is the entry of the last dataflow statement, which is listed again if it fails after a write.
	statement int
	// latest is the highest value of next under any earlier heading, and barrier its lowest value under later ones.
	latest, barrier int
	// shown has the lines of each record. isWhole is set if its heading reports no omitted line.
	shown   map[string][]int
	isWhole map[string]bool
}

var (
	headingText = regexp.MustCompile(`(?:"(r\d)".*? on task \d|microbatch (\d+) of core)(?:, attempt (\d))?`)
	labelText   = regexp.MustCompile(`(row|iteration|call) (\d+ of \d+)(?: from line (\d+))?`)
	// asides are the parts of a text that are not values.
	asides = regexp.MustCompile(`^iteration \d+ of \d+, | ?\((rolled back|[^()]*\d of \d[^()]*)\)|` +
		`; (the first attempt|only in the retry|written on task|the record ended here)[^;(]*`)
	// subjectText is the part of the grader's finding that the trace must contain.
	subjectText = regexp.MustCompile(`\$\$.\[\d+\]|failed here|the query q`)
	// neverRoutine matches the logged patterns of aggregators and of writes to a temporary PState.
	neverRoutine = regexp.MustCompile(`^result: |^\\\$\\\$q`)
	writtenKey   = regexp.MustCompile(`\["k(\d)"\]: `)
)

func checkAgainstLog(g *loggingProgram, v *exercises.Verdict) error {
	i := slices.IndexFunc(v.Checks, func(c grade.Check) bool { return c.Code == "wrong" && c.Trace != nil })
	if i < 0 {
		return fmt.Errorf("no trace: %+v", v.Result)
	}
	trace := *v.Checks[i].Trace
	r := traceReader{loggingProgram: g, totals: map[string]int{}, shown: map[string][]int{}, isWhole: map[string]bool{}}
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
	subject := subjectText.FindString(v.Checks[i].Finding)
	if !strings.Contains(text, subject) && !r.isRolledBack(subject) || len(trace) > history.MaxSteps {
		return fmt.Errorf("the trace is too long, or lacks %q:\n%s", subject, text)
	}
	for _, l := range r.log {
		record, _, _ := strings.Cut(l.Path, "/")
		isNeeded := r.isWhole[record] && slices.ContainsFunc(l.Texts, neverRoutine.MatchString)
		if isNeeded && !slices.Contains(r.shown[record], l.Line) {
			return fmt.Errorf("line %d of %s is omitted without a note:\n%s", l.Line, record, text)
		}
	}
	return nil
}

// isRolledBack reports whether a subject is a write in an attempt of a microbatch other than the last.
func (r *traceReader) isRolledBack(subject string) bool {
	key, err := strconv.Atoi(strings.Trim(subject, "$pm[]")) // each key is an index of the log
	if err != nil || r.shape == streamShape {
		return false
	}
	record, _, _ := strings.Cut(r.log[key].Path, ":")
	return !strings.HasPrefix(r.log[key].Path, fmt.Sprint(record, ":", r.totals[record]))
}

// readHeading starts a record, a query or a microbatch. Records may overlap in time, but the lines of a microbatch
// itself must be in order with all others.
func (r *traceReader) readHeading(line int, text string) error {
	m := headingText.FindStringSubmatch(text)
	if m == nil {
		return fmt.Errorf("an unknown heading")
	}
	name, microbatch, attempt := m[1], m[2], cmp.Or(m[3], "1")
	r.latest = max(r.latest, r.next)
	if microbatch != "" || strings.HasPrefix(r.record, "m") {
		r.barrier = r.latest
	}
	if microbatch != "" {
		name = "m" + microbatch
	} else if r.shape == microbatchShape || r.shape == batchShape {
		name += fmt.Sprint("@", line)
	}
	r.record, r.labels, r.next = name+":"+attempt, map[string]string{}, r.barrier
	if !strings.HasSuffix(text, "continued") {
		r.isWhole[r.record] = !strings.Contains(text, "omitted")
	}
	return nil
}

func (r *traceReader) read(s history.Step) error {
	var line int
	_, _ = fmt.Sscanf(s.At, "main.go:%d", &line) // a note has no line
	if s.Depth == 0 {
		return r.readHeading(line, s.Text)
	}
	r.shown[r.record] = append(r.shown[r.record], line)
	s.Text = strings.ReplaceAll(s.Text, "of at least", "of") // the log also ends at a panic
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
		if r.call != "" && !strings.HasPrefix(r.call, m[1]+" of ") {
			return fmt.Errorf("the call for another key")
		}
		r.call = cmp.Or(r.call, m[1]+" of 3")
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
		failsAfterWrite := i == r.statement && strings.Contains(text, "failed in call")
		switch {
		case l.Line != line || !strings.HasPrefix(l.Path, r.record):
		case slices.ContainsFunc(strings.Split(text, "; "), isFalse):
			nearest = max(nearest, 1)
		case i < r.next && !failsAfterWrite:
			nearest = max(nearest, 2)
		case !r.isLabeled(l.Path):
			nearest = 3
		default:
			r.next = max(r.next, i)
			if r.function[line] == 0 {
				r.statement = i
			}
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
