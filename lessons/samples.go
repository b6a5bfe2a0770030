package lessons

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/ramaworkshop/ramaworkshop/internal/textfile"
)

// Sample is a code block of a lesson that the learner can run and edit. A comment such as <!-- sample: hop --> marks
// it. Its hidden parts are in a file beside the lesson, such as 02-hops.samples, below headers such as
// "-- hop/setup --".
type Sample struct {
	Name string
	// At is the file and line of the sample's marker.
	At string
	// Code is the visible text. Its block, including the fences, covers the lines [From, To) of Lesson.Text.
	Code     string
	From, To int
	// Before and After are the hidden code around Code.
	Before, After string
	// Inputs are entered at the prompt after the code has run, one per line unless a bracket is open.
	Inputs string
	// Want is the output of the last input, or of the code if there are no inputs. It is nil if it is not specified.
	Want *string
	// cursor is the offset in Code at which the experiment starts, or nil if it is not specified.
	cursor *int
}

type sampleMarker struct {
	name string
	// line counts from 1 in the file. textLine is the index of the following line in Document.Text.
	line, textLine int
}

// samplePart is a section of a .samples file.
type samplePart struct {
	sample, kind, text string
	line               int
}

var (
	partHeader    = regexp.MustCompile(`^-- (\S+)/(setup|inputs|want|cursor) --$`)
	sampleInclude = regexp.MustCompile(`^\s*SAMPLE(?: +(\S+))?\s*$`)
)

// loadSamples returns the samples of the lesson in a file. If their hidden parts have errors, no sample can run.
func loadSamples(fsys fs.FS, file string, d Document) (samples []*Sample, errs []error) {
	byName := map[string]*Sample{}
	for _, m := range d.samples {
		s := &Sample{Name: m.name, At: fmt.Sprintf("%s:%d", file, m.line)}
		switch {
		case m.name == "" || strings.ContainsFunc(m.name, unicode.IsSpace):
			errs = append(errs, fmt.Errorf("%s: a sample needs a name without spaces, as in <!-- sample: hop -->", s.At))
		case byName[m.name] != nil:
			errs = append(errs, fmt.Errorf("%s: the lesson already has a sample named %s; rename one", s.At, m.name))
		case !d.findBlock(m, s):
			errs = append(errs, fmt.Errorf("%s: sample %s must be followed by a ```go block that is not indented", s.At, m.name))
		default:
			byName[m.name], samples = s, append(samples, s)
		}
	}
	if partErrs := addParts(fsys, strings.TrimSuffix(file, ".md")+".samples", byName); len(partErrs) > 0 {
		return nil, append(errs, partErrs...)
	}
	return samples, errs
}

// LoadPrompt reads an exercise's .samples file, whose only sample is named "prompt". It returns nil if there is none.
func LoadPrompt(fsys fs.FS, file string) (*Sample, []error) {
	s := &Sample{Name: "prompt", At: file}
	if errs := addParts(fsys, file, map[string]*Sample{s.Name: s}); len(errs) > 0 || s.Before+s.Inputs == "" {
		return nil, errs
	}
	return s, nil
}

// findBlock sets the code and the lines of s from the block that follows a marker, and reports whether there is one.
func (d Document) findBlock(m sampleMarker, s *Sample) bool {
	lines := strings.Split(d.Text, "\n")
	from := m.textLine
	for from < len(lines) && strings.TrimSpace(lines[from]) == "" {
		from++
	}
	if from >= len(lines) || strings.TrimRight(lines[from], " \t") != "```go" {
		return false
	}
	n := slices.IndexFunc(lines[from:], func(l string) bool { return strings.TrimSpace(l) == "```" })
	if n < 0 {
		return false
	}
	s.Code, s.From, s.To = strings.Join(lines[from+1:from+n], "\n"), from, from+n+1
	return true
}

// locate returns copies of those samples that d contains, with their lines in d.
func (d Document) locate(samples []*Sample) (found []*Sample) {
	for _, s := range samples {
		moved := *s
		if slices.ContainsFunc(d.samples, func(m sampleMarker) bool { return m.name == s.Name && d.findBlock(m, &moved) }) {
			found = append(found, &moved)
		}
	}
	return found
}

// addParts adds the hidden parts in a .samples file, if it exists, to the samples.
func addParts(fsys fs.FS, file string, samples map[string]*Sample) (errs []error) {
	b, err := fs.ReadFile(fsys, file)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	} else if err != nil {
		return []error{err}
	}
	fail := func(line int, format string, args ...any) {
		errs = append(errs, fmt.Errorf("%s:%d: %s", file, line, fmt.Sprintf(format, args...)))
	}
	seen := map[string]bool{}
	for _, p := range splitParts(string(textfile.Text(b)), fail) {
		s, header, text := samples[p.sample], p.sample+"/"+p.kind, strings.TrimSpace(p.text)
		switch {
		case s == nil:
			fail(p.line, "there is no sample named %s; mark its block with <!-- sample: %[1]s -->", p.sample)
		case seen[header]:
			fail(p.line, "%s appears twice; remove one", header)
		case p.kind == "inputs":
			s.Inputs = text
		case p.kind == "want":
			s.Want = &text
		case p.kind == "cursor":
			before, after, marked := strings.Cut(text, "CURSOR")
			if !marked || strings.Count(s.Code, before+after) != 1 {
				fail(p.line, "%s must quote code that occurs once in the sample, with CURSOR at the position", header)
			}
			s.cursor = new(strings.Index(s.Code, before+after) + len(before))
		default:
			s.addSetup(p, samples, fail)
		}
		seen[header] = true
	}
	return errs
}

// splitParts splits a .samples file at its headers. Lines before the first header may be comments that start with #.
func splitParts(text string, fail func(int, string, ...any)) (parts []*samplePart) {
	for i, line := range strings.Split(strings.ReplaceAll(text, "\r\n", "\n"), "\n") {
		trimmed := strings.TrimSpace(line)
		header := partHeader.FindStringSubmatch(trimmed)
		stray := len(parts) == 0 && trimmed != "" && !strings.HasPrefix(trimmed, "#")
		switch {
		case header != nil:
			parts = append(parts, &samplePart{sample: header[1], kind: header[2], line: i + 1})
		case stray, strings.HasPrefix(line, "--") && strings.Contains(line, "/"):
			fail(i+1, `expected a header: "-- NAME/setup --", "-- NAME/inputs --", "-- NAME/want --" or "-- NAME/cursor --"`)
			return nil
		case len(parts) > 0:
			parts[len(parts)-1].text += line + "\n"
		}
	}
	return parts
}

// addSetup splits a setup at the line SAMPLE, and replaces each line "SAMPLE name" with the code of that sample.
func (s *Sample) addSetup(p *samplePart, samples map[string]*Sample, fail func(int, string, ...any)) {
	into := &s.Before
	for i, line := range strings.Split(strings.TrimRight(p.text, "\n"), "\n") {
		switch include := sampleInclude.FindStringSubmatch(line); {
		case include == nil:
			*into += line + "\n"
		case include[1] == "" && into == &s.After:
			fail(p.line+1+i, "SAMPLE appears twice in the setup of %s; remove one", s.Name)
		case include[1] == "":
			into = &s.After
		case samples[include[1]] == nil:
			fail(p.line+1+i, "there is no sample named %s to include", include[1])
		default:
			*into += samples[include[1]].Code + "\n"
		}
	}
}
