package exercises

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// designsFile names the designs of a brief. Each has a heading, a comment such as <!-- file: right/outbox.go -->, and
// a paragraph about its trade-off.
const designsFile = "designs.md"

// Design is a correct answer to a brief, with which the learner's answer is compared after a pass.
type Design struct {
	Name, TradeOff string
	Source         []byte

	measured *referenceCost
}

// Designs returns the named designs of a brief. Unread reports the ones that cannot be read. Before showing one to a
// learner, make sure that they have passed.
func (e *Exercise) Designs() []Design {
	if e.designs == nil {
		return nil
	}
	out, _ := e.designs()
	return out
}

var designHeading = regexp.MustCompile(`(?m)^## `)

// readDesigns parses the text of designsFile.
func (e *Exercise) readDesigns(text []byte) (designs []Design, errs []error) {
	fail := func(format string, args ...any) {
		errs = append(errs, fmt.Errorf("%s: %s", path.Join(e.Dir, designsFile), fmt.Sprintf(format, args...)))
	}
	if !e.IsBrief || e.Workload == nil {
		fail("only a brief with a workload compares designs: add %s and %s, or remove this file", briefFile, workloadFile)
		return nil, errs
	}
	sections := designHeading.Split(string(textfile.Text(text)), -1)[1:]
	if len(sections) == 0 {
		fail(`the file names no design: start each with a heading, as in "## one stream"`)
	}
	for _, section := range sections {
		heading, body, _ := strings.Cut(section, "\n")
		parsed, _ := lessons.ParseDocument(body) // the error is about a missing title
		file := strings.Join(parsed.Directive("file"), ", ")
		d := Design{
			Name: strings.TrimSpace(heading), TradeOff: strings.Join(strings.Fields(parsed.Text), " "),
			Source: e.correctAnswer(file), measured: &referenceCost{},
		}
		isTaken := slices.ContainsFunc(designs, func(other Design) bool { return other.Name == d.Name })
		switch {
		case d.Name == "" || d.Name == ownDesign || isTaken:
			fail("the heading %q cannot name a design: give each one its own name, other than %q", d.Name, ownDesign)
		case file == "":
			fail("design %q has no file: add a comment such as <!-- file: solution.go --> below its heading", d.Name)
		case d.Source == nil:
			fail("design %q has the unknown file %s: name solution.go or a file in right/", d.Name, file)
		case d.TradeOff == "":
			fail("design %q has no text: describe its trade-off in a few sentences", d.Name)
		default:
			designs = append(designs, d)
		}
	}
	return designs, errs
}

// correctAnswer returns the program of solution.go or of a file in right/, or nil.
func (e *Exercise) correctAnswer(file string) []byte {
	if file == "solution.go" {
		return e.Solution
	}
	for _, a := range e.Right() {
		if file == "right/"+a.Name+".go" || file == "right/"+a.Name+".diff" {
			return a.Text
		}
	}
	return nil
}
