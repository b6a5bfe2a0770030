package workshop

import (
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/lists"
	"github.com/ramaworkshop/ramaworkshop/workshop/internal/merge"
)

// The file that passed is the app. A deliberate replacement and an answer on an older copy of the
// file can be the same text, so this file only reports two facts: a handler that the learner wrote
// is now the course's version, or a declaration that they added is gone.

const removalsFile = "app/removals.json"

// appRemovals is the content of removalsFile. The latest removal is last.
type appRemovals struct{ Recent []removal }

// A removal names a stored program from which an answer has lost code.
type removal struct {
	By      string // the ID of the exercise
	Version string // relative to the state directory
}

// lost is like lacked, for a file that directly replaces the version. A renamed declaration is not
// lost. In a later file, an equal declaration with another name may well be unrelated.
func (f *Folder) lost(e *exercises.Exercise, version, file *merge.Source) []merge.Definition {
	return slices.DeleteFunc(f.lacked(e, version, file), func(d merge.Definition) bool {
		return merge.IsRenamed(version, file, d.Name)
	})
}

// lacked returns the learner's definitions in a version of exercise e that file lacks, or has in
// the course's version. The solution of a handler that e introduces is exempt, because a learner's own
// answer can equal it.
func (f *Folder) lacked(e *exercises.Exercise, version, file *merge.Source) []merge.Definition {
	if version == nil || file == nil {
		return nil
	}
	course := f.parse("course", e, program{main: e.Start})
	return lists.Filter(version.Definitions, func(d merge.Definition) bool {
		switch now := file.Definition(d.Name); {
		case now.Code == d.Code:
			return false
		case d.Handler == "":
			return now.Name == "" && !course.Defines(d.Name)
		case f.isFirstSolution(e, now):
			return false
		default:
			return (now.Name == "" || f.isInCourse(now)) && !f.isInCourse(d)
		}
	})
}

// isFirstSolution reports whether d is the solution of e, and no earlier exercise asks for that definition.
func (f *Folder) isFirstSolution(e *exercises.Exercise, d merge.Definition) bool {
	for _, earlier := range f.appChain() {
		start := f.parse("course", earlier, program{main: earlier.Start}).Definition(d.Name)
		solution := f.parse("solution", earlier, program{main: earlier.Solution}).Definition(d.Name)
		if start.Code != solution.Code {
			return earlier.ID == e.ID && solution.Code == d.Code
		}
	}
	return false
}

func (f *Folder) isInCourse(d merge.Definition) bool {
	return slices.ContainsFunc(f.appChain(), func(e *exercises.Exercise) bool {
		return f.parse("solution", e, program{main: e.Solution}).Definition(d.Name).Code == d.Code
	})
}

// recordRemoval stores a version that an answer to e replaces, if the answer has lost code of it.
func (f *Folder) recordRemoval(e *exercises.Exercise, version, answer program) error {
	if len(f.lost(e, f.parse("replaced", e, version), f.parse("file", e, answer))) == 0 {
		return nil
	}
	name, _, err := f.keep(e, version)
	if err != nil {
		return err
	}
	var recorded appRemovals
	readState(f, removalsFile, &recorded)
	added := removal{e.ID, "history/" + e.ID + "/" + name}
	if slices.Contains(recorded.Recent, added) {
		return nil
	}
	return f.writeState(removalsFile, appRemovals{append(slices.Clip(recorded.Recent), added)})
}

// A loss is a definition that a file has lost through an answer to an exercise.
type loss struct {
	merge.Definition
	by   string
	path string // of a file that still has the definition
}

// losses returns what the file of the last exercise of chain has lost, through its own edits or an
// earlier answer. A loss names the closest passed exercise that has the code, or else the history.
func (f *Folder) losses(chain []appSources, removals []removal) (losses []loss) {
	last := chain[len(chain)-1]
	for _, r := range slices.Backward(removals) {
		i := slices.IndexFunc(chain, func(s appSources) bool { return s.ID == r.By })
		if i < 0 {
			continue
		}
		p, _ := stored(f.state(r.Version)) // a pruned version has no definitions
		by, version := chain[i], f.parse(r.Version, chain[i].Exercise, p)
		caused := f.lost(by.Exercise, version, by.answer)
		if by == last {
			caused = f.lost(by.Exercise, version, last.file)
		}
		for _, d := range f.lacked(by.Exercise, version, last.file) {
			owner, _, _ := strings.Cut(d.Name, ".") // a struct stands for its fields
			isNamed := func(l loss) bool { return l.Name == d.Name || l.Name == owner }
			if !slices.Contains(caused, d) || slices.ContainsFunc(losses, isNamed) {
				continue
			}
			l := loss{d, r.By, ".ramaworkshop/" + r.Version}
			if !strings.HasSuffix(l.path, ".go") {
				l.path += "/" + d.File
			}
			for _, s := range chain {
				if kept := s.file.Definition(d.Name); s.answer != nil && kept.Code == d.Code {
					l.path = f.dirOf(s.Exercise) + "/" + kept.File
				}
			}
			losses = append(losses, l)
		}
	}
	return losses
}

// These limits keep an excerpt short enough to share the screen with a verdict.
const linesPerLoss, maxExcerptLines = 2, 6

// describeLosses states the losses of an exercise's file. The excerpt has a few lines of those that
// the exercise itself has caused.
func describeLosses(s appSources, losses []loss) (text, excerpt string) {
	var replaced, gone, paths, lines []string
	names := fewNames
	handlers := lists.Filter(losses, func(l loss) bool { return l.Handler != "" })
	others := lists.Filter(losses, func(l loss) bool { return l.Handler == "" })
	for _, l := range slices.Concat(handlers, others) { // the excerpt starts with the handlers
		now := s.file.Definition(l.Name)
		if now.Name == "" {
			gone = append(gone, l.Name)
		} else {
			replaced = append(replaced, l.Handler)
		}
		if l.by == s.ID {
			names = maxNames
		}
		paths = append(paths, l.path)
		limit := min(len(lines)+linesPerLoss, maxExcerptLines)
		for line := range strings.Lines(l.Text) {
			line = strings.TrimSpace(line)
			if l.by == s.ID && len(lines) < limit && !strings.Contains(now.Text, line) {
				lines = append(lines, line)
			}
		}
	}
	if replaced != nil {
		text += " This app now has the course's version of " + nameList(replaced, names) + "."
	}
	if gone != nil {
		text += " This app no longer has " + nameList(gone, names) + "."
	}
	if paths != nil {
		text += " Your code is in " + nameList(paths, names) + "."
	}
	if lines != nil {
		excerpt = "\nSome of your lines:\n    " + strings.Join(lines, "\n    ")
	}
	return text, excerpt
}
