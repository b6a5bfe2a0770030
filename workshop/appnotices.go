package workshop

import (
	"fmt"
	"maps"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// AppNotices returns Markdown sentences on the code that a file lacks, by the ID of each exercise that edits or
// launches the to-do app. It compares the current files with the stored answers that passed, so it also holds after an
// undo.
func (f *Folder) AppNotices() map[string]string {
	var gaps map[string]appGaps
	var removals appRemovals
	readState(f, gapsFile, &gaps)
	readState(f, removalsFile, &removals)
	notices, chain := map[string]string{}, f.appChain()
	passes, answers := sync.OnceValue(f.appPasses), sync.OnceValue(f.appAnswers)
	var launched *exercises.Exercise
	var removed []removal // by the exercises up to e
	for i, e := range chain {
		if e.Handler != "" {
			launched = e
		}
		for _, r := range removals.Recent {
			if r.By == e.ID {
				removed = append(removed, r)
			}
		}
		own, _ := f.program(e) // grading reports a file that cannot be read or parsed
		base, start, gap := f.base(e, own), f.start(e), gaps[e.ID]
		isUsual := base.equal(start) && len(gap.Labels)+len(gap.BuiltIn)+len(removed) == 0
		if isUsual && (own.equal(start) || own.equal(programOf(passes()[e.ID].Answer.Files))) {
			continue // nothing needs to be parsed
		}
		s, builtOn, latest := answers()[i], f.parse("base", e, base), f.parse("start", e, start)
		text := f.describeRemovals(s.file, slices.Concat(removed, f.pendingRemovals(s, builtOn, latest)), answers())
		notices[e.ID] = strings.TrimSpace(text + f.describeGaps(answers()[:i+1], builtOn, latest, gap))
	}
	for _, e := range f.Catalog.Exercises {
		if e.App() == exercises.LaunchesApp {
			notices[e.ID] = strings.TrimSpace(notices[launched.ID] + f.describeEmptyHandler(launched))
		}
	}
	return notices
}

// appSources is the parsed record of an exercise of the app. answer and base are nil unless it is passed.
type appSources struct {
	*exercises.Exercise
	file, answer, base *merge.Source
}

func (f *Folder) appAnswers() (chain []appSources) {
	passes := f.appPasses()
	for _, e := range f.appChain() {
		own, _ := f.program(e)
		s := appSources{Exercise: e, file: f.parse("file", e, own)}
		if pass, ok := passes[e.ID]; ok {
			s.answer = f.parse("answer", e, programOf(pass.Answer.Files))
			s.base = f.parse("built on", e, programOf(pass.Answer.Base))
		}
		chain = append(chain, s)
	}
	return chain
}

// dirOf returns the directory of an exercise, as a notice names it.
func (f *Folder) dirOf(e *exercises.Exercise) string { return filepath.ToSlash(filepath.Dir(f.Rel(e))) }

func (f *Folder) describeEmptyHandler(e *exercises.Exercise) string {
	own, _ := f.program(e)
	if file := f.parse("file", e, own); file.Handler(e.Handler) == "" || file.Handles(e.Handler) {
		return ""
	}
	return fmt.Sprintf(" The `%s` handler in `%s` is still empty.", e.Handler, f.dirOf(e))
}

// describeRemovals names the removed code that a file still lacks, and the files that have it.
func (f *Folder) describeRemovals(file *merge.Source, removals []removal, chain []appSources) (text string) {
	groups := map[string][]removal{} // by the version that has them
	for _, r := range removals {
		version := ".ramaworkshop/" + r.Version
		if file != nil && r.affects(file) && exists(filepath.Join(f.Dir, version)) { // old versions are pruned
			groups[version] = append(groups[version], r)
		}
	}
	for _, version := range slices.Sorted(maps.Keys(groups)) {
		group := groups[version]
		var labels, paths []string
		answer := answerWith(group, chain)
		for _, r := range group {
			path := version
			if answer != nil {
				path = f.dirOf(answer.Exercise) + "/" + answer.file.Part(r.Key).File
			} else if !strings.HasSuffix(version, ".go") {
				path += "/" + r.Was.File
			}
			labels, paths = append(labels, r.Was.Label), append(paths, path)
		}
		text += fmt.Sprintf(" Your answer to `%s` lacks your earlier changes to %s. They are still in %s.",
			group[0].By, nameList(labels), nameList(paths))
	}
	return text
}

// answerWith returns the closest earlier passed exercise whose files have all that one answer has removed, or nil.
func answerWith(removals []removal, chain []appSources) *appSources {
	by := slices.IndexFunc(chain, func(s appSources) bool { return s.ID == removals[0].By })
	for _, s := range slices.Backward(chain[:by]) {
		lacks := func(r removal) bool { return s.file.Part(r.Key).Code != r.Was.Code }
		if s.answer != nil && !slices.ContainsFunc(removals, lacks) {
			return &s
		}
	}
	return nil
}

// maxNames keeps a notice short if a whole file of helpers is missing.
const maxNames = 12

func nameList(labels []string) string {
	labels = slices.Compact(slices.Sorted(slices.Values(labels)))
	list := "`" + strings.Join(labels[:min(len(labels), maxNames)], "`, `") + "`"
	if len(labels) > maxNames {
		list += fmt.Sprintf(" and %d more", len(labels)-maxNames)
	}
	return list
}

// describeGaps names the changes that the file of the last exercise of chain lacks, because they could not be merged,
// or because the file was built on older start files.
func (f *Folder) describeGaps(chain []appSources, base, start *merge.Source, gaps appGaps) (text string) {
	e, earlier := chain[len(chain)-1], chain[:len(chain)-1]
	late := slices.DeleteFunc(merge.Changes(base, start), func(label string) bool {
		return e.file == nil || e.file.Code(label) == start.Code(label)
	})
	if places := f.findMissing(e.file, base, earlier, slices.Concat(late, gaps.Labels)); places != nil {
		text = fmt.Sprintf(" The app in `%s` differs from your passed version of %s. Copy the changes that you want.",
			e.ID, strings.Join(places, ", and of "))
		if len(gaps.Labels) == 0 {
			text += " A reset of `" + e.ID + "` does that too, but removes your answer to it and your other changes."
		}
		if gaps.Breaks != "" {
			text += " The merged app did not pass `" + gaps.Breaks + "`, so your answer to it was kept."
		}
		if gaps.Dropped != "" {
			text += " Your topology from `" + gaps.Dropped + "` cannot be merged with your other changes."
		}
	}
	if e.answer == nil && len(gaps.BuiltIn) > 0 {
		text += fmt.Sprintf(" The course's code for `%s` could not be merged with yours in %s. It is in "+
			"`.ramaworkshop/%s`.", strings.Join(gaps.BuiltIn, "`, `"), nameList(gaps.BuiltInLabels), builtInFile(e.Exercise))
	}
	return text
}

// findMissing names the earlier answers that changed the code with one of the labels, if neither file nor its base has
// their version.
func (f *Folder) findMissing(file, base *merge.Source, earlier []appSources, labels []string) (places []string) {
	if len(labels) == 0 {
		return nil
	}
	named := map[string]bool{}
	for i, e := range earlier {
		var names []string
		for _, label := range merge.Changes(e.base, e.answer) {
			code := e.answer.Code(label)
			isMissing := code != file.Code(label) && code != base.Code(label) && e.isWorthCopying(label, earlier[i+1:])
			if isMissing && slices.Contains(labels, label) && !named[label+code] {
				names, named[label+code] = append(names, label), true
			}
		}
		if names == nil {
			continue
		}
		path := f.dirOf(e.Exercise)
		if !e.file.Equal(e.answer) {
			path = ".ramaworkshop/history/" + e.ID
		}
		places = append(places, fmt.Sprintf("%s in `%s/`", nameList(names), path))
	}
	return places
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

// WithNotice appends a text from AppNotices, which may be empty, to a task.
func WithNotice(task, notice string) string {
	if notice == "" {
		return task
	}
	return strings.TrimRight(task, "\n") + "\n\n**Note:** " + notice
}

// PlainNotice returns a text from AppNotices without its markup.
func PlainNotice(notice string) string {
	return "Note: " + value.Escape(strings.ReplaceAll(notice, "`", ""))
}
