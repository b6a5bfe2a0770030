package workshop

import (
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// AppNotices returns a note on the code that a file lacks, by the ID of each exercise that edits or
// launches the to-do app. Its first line is Markdown, and any further lines are an excerpt for the
// verdict. It compares the current files with the stored answers, so it also holds after an undo.
func (f *Folder) AppNotices() map[string]string {
	var gaps map[string]appGaps
	var removals appRemovals
	readState(f, gapsFile, &gaps)
	readState(f, removalsFile, &removals)
	notices, chain := map[string]string{}, f.appChain()
	passes, answers := sync.OnceValue(f.appPasses), sync.OnceValue(f.appAnswers)
	var launched *exercises.Exercise
	endings := map[string]string{} // the end of each note, which is about that exercise's answer
	for i, e := range chain {
		if e.Handler != "" {
			launched = e
		}
		endings[e.ID] = f.describeUnmerged(i, gaps, answers)
		own, _ := f.program(e) // grading reports a file that cannot be read or parsed
		base, start, gap := f.base(e, own), f.start(e), gaps[e.ID]
		isUsual := base.equal(start) && len(gap.Labels)+len(gap.BuiltIn)+len(removals.Recent) == 0
		if isUsual && (own.equal(start) || own.equal(programOf(passes()[e.ID].Answer.Files))) {
			continue // nothing needs to be parsed
		}
		s, builtOn, latest := answers()[i], f.parse("base", e, base), f.parse("start", e, start)
		text, excerpt := describeLosses(s, f.losses(answers()[:i+1], removals.Recent))
		notices[e.ID] = text + f.describeGaps(answers()[:i+1], builtOn, latest, gap)
		endings[e.ID] += excerpt
	}
	for _, e := range f.Catalog.Exercises {
		if e.App() == exercises.LaunchesApp {
			notices[e.ID] = strings.TrimSpace(notices[launched.ID] + f.describeEmptyHandler(launched))
		}
	}
	for id, ending := range endings {
		notices[id] = strings.TrimSpace(notices[id] + ending)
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

// describeUnmerged names the changes of the answer at position i that a later answer has kept out
// of the app. Each exercise's gaps begin with those of the preceding one.
func (f *Folder) describeUnmerged(
	i int, gaps map[string]appGaps, answers func() []appSources,
) (text string) {
	chain := f.appChain()
	start := func(j int) *merge.Source { return f.parse("start", chain[j], f.start(chain[j])) }
	for j := i + 1; j < len(chain)-1; j++ {
		before, after := gaps[chain[j].ID].Labels, gaps[chain[j+1].ID].Labels
		if len(after) <= len(before) {
			continue
		}
		e, later := answers()[i], answers()[j]
		labels := lists.Filter(after[len(before):], func(label string) bool {
			code := e.answer.Code(label)
			isChange := code != e.base.Code(label) && e.isWorthCopying(label, answers()[i+1:])
			isPassedOn := isChange || code == start(j).Code(label) // also true of a deletion
			isInApp := code == start(j+1).Code(label) || code == start(len(chain)-1).Code(label)
			return isPassedOn && code != later.base.Code(label) && !isInApp
		})
		if len(labels) > 0 && later.answer != nil && e.file.Equal(e.answer) {
			text += fmt.Sprintf(" Your change to %s could not be merged with your answer to `%s`, "+
				"so the exercises after that one do not have it. It remains in `%s/`.",
				nameList(labels, maxNames), later.ID, f.dirOf(e.Exercise))
		}
	}
	return text
}

// maxNames keeps a notice short if a whole file of helpers is missing. fewNames applies where a
// notice only repeats an earlier one.
const maxNames, fewNames = 12, 4

func nameList(labels []string, limit int) string {
	labels = slices.Compact(slices.Sorted(slices.Values(labels)))
	list := "`" + strings.Join(labels[:min(len(labels), limit)], "`, `") + "`"
	if len(labels) > limit {
		list += fmt.Sprintf(" and %d more", len(labels)-limit)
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
			"`.ramaworkshop/%s`.", strings.Join(gaps.BuiltIn, "`, `"),
			nameList(gaps.BuiltInLabels, maxNames), builtInFile(e.Exercise))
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
		places = append(places, fmt.Sprintf("%s in `%s/`", nameList(names, maxNames), path))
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

// WithNotice appends the first line of a text from AppNotices, which may be empty, to a task.
func WithNotice(task, notice string) string {
	if notice == "" {
		return task
	}
	notice, _, _ = strings.Cut(notice, "\n")
	return strings.TrimRight(task, "\n") + "\n\n**Note:** " + notice
}

// PlainNotice returns a text from AppNotices, which may be empty, without its markup.
func PlainNotice(notice string) string {
	if notice == "" {
		return ""
	}
	first, _, _ := strings.Cut(notice, "\n")
	return "Note: " + value.EscapeLines(strings.ReplaceAll(first, "`", "")+notice[len(first):])
}
