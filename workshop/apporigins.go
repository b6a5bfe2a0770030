package workshop

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// appSources is the parsed record of an exercise of the app. answer and base are nil unless it is passed.
type appSources struct {
	*exercises.Exercise
	file, answer, base *merge.Source
}

// Origins returns Markdown sentences on whose handlers the file has and on the changes that it lacks, for each exercise
// that continues or launches the to-do app. It compares the current files with the stored answers that passed, so it
// also holds after an undo.
func (f *Folder) Origins() map[string]string {
	origins, passes := map[string]string{}, f.appPasses()
	var gaps map[string]appGaps
	readState(f, gapsFile, &gaps)
	var chain []appSources
	var launched string
	for _, e := range f.appChain() {
		parse := func(role string, p program) *merge.Source { return f.parsed.Parse(role+e.ID, p.files()...) }
		own, _ := f.program(e) // grading reports a file that cannot be read or parsed
		s, start := appSources{Exercise: e, file: parse("file ", own)}, parse("start ", f.start(e))
		if pass, ok := passes[e.ID]; ok {
			s.answer, s.base = parse("answer ", programOf(pass.Answer.Files)), parse("built on ", programOf(pass.Answer.Base))
		}
		earlier := chain
		chain = append(chain, s)
		if len(earlier) == 0 {
			continue
		}
		base := parse("base ", f.base(e, own))
		late := slices.DeleteFunc(merge.Changes(base, start), func(label string) bool {
			return s.file == nil || s.file.Code(label) == start.Code(label)
		})
		missing := f.describeMissing(s.file, base, earlier, slices.Concat(late, gaps[e.ID].Labels))
		if missing != "" && len(gaps[e.ID].Labels) == 0 {
			missing += " A reset of `" + e.ID + "` does that too, but removes your answer to it and your other changes."
		}
		if id := gaps[e.ID].Dropped; missing != "" && id != "" {
			missing += " Your topology from `" + id + "` cannot be merged with your other changes."
		}
		if ids := gaps[e.ID].BuiltIn; s.answer == nil && len(ids) > 0 {
			labels := slices.Compact(slices.Sorted(slices.Values(gaps[e.ID].BuiltInLabels)))
			missing += fmt.Sprintf(" The course's code for `%s` could not be merged with yours in `%s`. It is in "+
				"`.ramaworkshop/%s`.", strings.Join(ids, "`, `"), strings.Join(labels, "`, `"), builtInFile(e))
		}
		subject := "The earlier handlers in this file"
		if extendsApp(e) {
			subject = "The handlers in this file"
		}
		origins[e.ID] = strings.TrimSpace(f.describeHandlers(subject, chain, len(earlier), start) + missing)
		if e.Handler != "" {
			subject = "The handlers in `" + filepath.ToSlash(filepath.Dir(f.Rel(e))) + "`"
			launched = strings.TrimSpace(f.describeHandlers(subject, chain, len(chain), start) + missing)
		}
	}
	for _, e := range f.Catalog.Exercises {
		if e.App() == exercises.LaunchesApp {
			origins[e.ID] = launched
		}
	}
	return origins
}

// describeHandlers states the origins of the handlers of the first n exercises, in the file of the last exercise of
// chain. It returns "" if it finds none of them.
func (f *Folder) describeHandlers(subject string, chain []appSources, n int, start *merge.Source) string {
	var origins []string
	names, count, last := map[string][]string{}, 0, chain[len(chain)-1]
	builtIn := f.parsed.Parse("built-in "+last.ID, program{main: last.Start}.files()...)
	for i, e := range chain[:n] {
		h := e.Handler
		if h == "" {
			break
		}
		count++
		code, origin := last.file.Handler(h), "edited or of unknown origin"
		passedWith := func(other appSources) bool { return other.answer.Handler(h) == code }
		reference := f.parsed.Parse("solution "+e.ID, program{main: e.Solution}.files()...)
		switch {
		case code == "":
			continue
		case !last.file.Handles(h):
			origin = "still empty"
		case reference.Handler(h) == code && !passedWith(e):
			origin = "from the reference solution"
		case slices.ContainsFunc(chain[:i], passedWith), e.answer != nil && slices.ContainsFunc(chain[i:], passedWith):
			origin = "from your own answers"
		case builtIn.Handler(h) == code: // the solution of first-update changes a handler
			origin = "from the reference solution"
		case start.Handler(h) == code:
			origin = "carried over from earlier exercises"
		}
		if names[origin] == nil {
			origins = append(origins, origin)
		}
		names[origin] = append(names[origin], "`"+h+"`")
	}
	for i, origin := range origins {
		if len(names[origin]) < count {
			origins[i] += " (" + strings.Join(names[origin], ", ") + ")"
		}
	}
	if origins == nil {
		return ""
	}
	return fmt.Sprintf("%s are %s.", subject, strings.Join(origins, ", and "))
}

// describeMissing names the earlier answers that changed the code with one of the labels, if neither file nor its base
// has their version.
func (f *Folder) describeMissing(file, base *merge.Source, earlier []appSources, labels []string) string {
	if len(labels) == 0 {
		return ""
	}
	var places []string
	named := map[string]bool{}
	for i, e := range earlier {
		var names []string
		for _, label := range merge.Changes(e.base, e.answer) {
			code := e.answer.Code(label)
			isMissing := code != file.Code(label) && code != base.Code(label) && e.isWorthCopying(label, earlier[i+1:])
			if isMissing && slices.Contains(labels, label) && !named[label+code] {
				names, named[label+code] = append(names, "`"+label+"`"), true
			}
		}
		if names == nil {
			continue
		}
		path := filepath.ToSlash(filepath.Dir(f.Rel(e.Exercise)))
		if !e.file.Equal(e.answer) {
			path = ".ramaworkshop/history/" + e.ID
		}
		places = append(places, fmt.Sprintf("%s in `%s/`", strings.Join(names, ", "), path))
	}
	if places == nil {
		return ""
	}
	return " The file differs from your passed version of " + strings.Join(places, ", and of ") +
		". Copy the changes that you want."
}

// isWorthCopying is false for a handler that the answer has left empty, and for code that a later answer has revised.
func (s appSources) isWorthCopying(label string, later []appSources) bool {
	isEmpty := func(source *merge.Source) bool { return source.Handler(label) != "" && !source.Handles(label) }
	if isEmpty(s.base) && isEmpty(s.answer) {
		return false
	}
	code := s.answer.Code(label)
	return !slices.ContainsFunc(later, func(other appSources) bool {
		return other.base.Code(label) == code && other.answer.Code(label) != code
	})
}

// WithOrigin inserts a sentence from Origins, which may be empty, below the title of a task.
func WithOrigin(task, origin string) string {
	if origin == "" {
		return task
	}
	return strings.Replace(task, "\n", "\n\n"+origin+"\n", 1)
}
