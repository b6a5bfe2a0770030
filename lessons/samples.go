package lessons

import (
	"errors"
	"fmt"
	"io/fs"
	"regexp"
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
	// Code is the visible text.
	Code string
	// Before and After are the hidden code around Code.
	Before, After string
	// Inputs are entered at the prompt after the code has run, one per line unless a bracket is open.
	Inputs string
	// Want is the output of the last input, or of the code if there are no inputs. It is nil if it is not specified.
	Want *string
	// Experiment follows the sample. Its Text is "" if there is none.
	Experiment Experiment
	// PromptSteps is the later paragraph that says what to enter at the sample's prompt, or nil.
	PromptSteps *PromptSteps
	// Question contains the sample, or is nil.
	Question *Question
	// cursor is the offset in Code at which the experiment starts, or nil if it is not specified.
	cursor *int
	// includes has the names of the samples whose code is part of the setup.
	includes []string
}

// samplesFile is a .samples file. Its text is "" if it does not exist.
type samplesFile struct {
	name, text string
	err        error
}

func readSamplesFile(fsys fs.FS, name string) samplesFile {
	b, err := fs.ReadFile(fsys, name)
	if errors.Is(err, fs.ErrNotExist) {
		err = nil
	}
	return samplesFile{name, string(textfile.Text(b)), err}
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

// loadSamples makes samples of the marked parts of the lesson in a file. If their hidden parts have errors, no sample
// can run.
func loadSamples(file string, hidden samplesFile, marked []markedPart) (samples []*Sample, errs []error) {
	byName := map[string]*Sample{}
	for _, m := range marked {
		s, language := &Sample{Name: m.name, At: fmt.Sprintf("%s:%d", file, m.line)}, ""
		if m.part != nil {
			s.Code, language, _ = m.part.Code(m.part.Blocks[0])
		}
		switch {
		case m.name == "" || strings.ContainsFunc(m.name, unicode.IsSpace):
			errs = append(errs, fmt.Errorf("%s: a sample needs a name without spaces, as in <!-- sample: hop -->", s.At))
		case byName[m.name] != nil:
			errs = append(errs, fmt.Errorf("%s: the lesson already has a sample named %s; rename one", s.At, m.name))
		case language != "go":
			errs = append(errs, fmt.Errorf("%s: sample %s must be followed by a ```go block that is not indented",
				s.At, m.name))
		default:
			byName[m.name] = s
		}
	}
	if partErrs := hidden.addParts(byName); len(partErrs) > 0 {
		return nil, append(errs, partErrs...)
	}
	return attachSamples(byName, marked), errs
}

// attachSamples gives each marked part a copy of its sample, and returns the copies in order.
func attachSamples(byName map[string]*Sample, marked []markedPart) (attached []*Sample) {
	seen := map[string]bool{}
	for _, m := range marked {
		s := byName[m.name]
		if s == nil || seen[m.name] || m.part == nil || m.part.Kind != ProsePart {
			continue
		}
		if code, _, _ := m.part.Code(m.part.Blocks[0]); code == s.Code {
			own := *s
			own.Experiment, own.PromptSteps, own.Question = Experiment{}, nil, nil // they belong to the page
			m.part.Kind, m.part.Sample, seen[m.name] = SamplePart, &own, true
			attached = append(attached, &own)
		}
	}
	return attached
}

// LoadPrompt reads an exercise's .samples file, whose only sample is named "prompt". It returns nil if there is none.
func LoadPrompt(fsys fs.FS, file string) (*Sample, []error) {
	s := &Sample{Name: "prompt", At: file}
	errs := readSamplesFile(fsys, file).addParts(map[string]*Sample{s.Name: s})
	if len(errs) > 0 || s.Before+s.Inputs == "" {
		return nil, errs
	}
	return s, nil
}

// addParts adds the hidden parts in the file to the samples.
func (f samplesFile) addParts(samples map[string]*Sample) (errs []error) {
	if f.err != nil {
		return []error{f.err}
	}
	fail := func(line int, format string, args ...any) {
		errs = append(errs, fmt.Errorf("%s:%d: %s", f.name, line, fmt.Sprintf(format, args...)))
	}
	seen := map[string]bool{}
	for _, p := range splitParts(f.text, fail) {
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
			s.includes = append(s.includes, include[1])
		}
	}
}
