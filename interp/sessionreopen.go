package interp

import (
	"go/token"
	"maps"
	"slices"
)

// Reopened describes the changes after a session's files were reloaded.
type Reopened struct {
	// Changed lists the new and redefined names. Removed lists the deleted names.
	Changed, Removed []string
	// Reloading can break declarations that were typed at the prompt. Those that no longer compile are removed, and
	// Gone has a message for each.
	Gone []string
}

// Reopen reloads the files that the session was opened with. A variable is initialized again if its declaration or one
// of its dependencies has changed. All other variables keep their values. If Reopen returns problems or an error, the
// session is unchanged.
func (s *Session) Reopen(files []File) (r Reopened, problems []Problem, err error) {
	checked, problems := Check(files, CheckOptions{})
	if len(problems) > 0 {
		return r, problems, nil
	}
	opened := declarationsOf(files)
	if shadowsDSL(opened) && !s.qualifyDSL {
		return r, []Problem{{File: files[0].Name, Line: 1, Col: 1, Kind: Type, Message: "the file now declares a name that " +
			"the DSL also declares; restart the Go prompt so that it can load the file"}}, nil
	}
	news, changed := s.changedDefs(opened, &r)
	before, was := s.defs, s.opened
	s.defs = newDefs(slices.DeleteFunc(s.defsWithNewPositions(opened), func(d *def) bool {
		return d.fromFile &&
			slices.ContainsFunc(d.names, func(n declaredName) bool { return slices.Contains(r.Removed, n.name) })
	}))
	if len(news) == 0 {
		news = []*def{{piece: piece{text: "const _ = 0", line: 1, col: 1, first: token.CONST}, fromFile: true}}
	}
	t, problems, err := s.declare(news, true)
	if len(problems) > 0 || err != nil {
		s.defs, s.opened = before, was
		return Reopened{}, problems, err
	}
	s.opened, s.checked = opened, checked
	r.Changed, r.Gone = slices.Sorted(maps.Keys(changed)), t.Gone
	return r, nil, nil
}

// changedDefs compares the reloaded declarations with the previous ones:
//
//   - news holds the declarations to run again: edited ones, their dependents, and moved ones.
//   - changed names the edited declarations and the variables that depend on them.
//   - r.Removed receives the names that no longer exist.
func (s *Session) changedDefs(opened []*def, r *Reopened) (news []*def, changed map[string]bool) {
	changed = map[string]bool{}
	exists := map[string]bool{}
	old, fresh := map[string]*def{}, map[*def]bool{}
	for _, d := range s.opened {
		old[d.filename+"\n"+d.text] = d
	}
	for _, d := range opened {
		same := old[d.filename+"\n"+d.text]
		fresh[d] = same == nil || !maps.Equal(same.usedImports(same.text, nil), d.usedImports(d.text, nil))
		for _, n := range d.names {
			if exists[n.name] = true; fresh[d] {
				changed[n.name] = true
			}
		}
	}
	for _, d := range s.opened {
		for _, n := range d.names {
			if !exists[n.name] {
				r.Removed = append(r.Removed, n.name)
			}
		}
	}
	slices.Sort(r.Removed)
	// Everything that depends on a changed declaration, directly or indirectly, must also run again. Of these
	// dependents, only variables are reported as changed.
	affected := maps.Clone(changed)
	for again := true; again; {
		again = false
		for _, d := range opened {
			if fresh[d] || !d.mentions(affected) {
				continue
			}
			fresh[d], again = true, true
			for _, n := range d.names {
				if affected[n.name] = true; d.first == token.VAR {
					changed[n.name] = true
				}
			}
		}
	}
	for _, d := range opened {
		if fresh[d] || s.hasMoved(d) {
			news = append(news, d)
		}
	}
	return news, changed
}

// mentions reports whether the declaration refers to any of the names.
func (d *def) mentions(names map[string]bool) bool {
	ws, _ := tokenize(d.text)
	return slices.ContainsFunc(ws, func(w lexeme) bool { return w.tok == token.IDENT && names[w.lit] })
}

// hasMoved reports whether d is a dataflow definition, such as a module, that now starts on another line. Dataflow
// statements record their source positions, so a moved definition must be rebuilt.
func (s *Session) hasMoved(d *def) bool {
	for _, was := range s.defs.list {
		if was.fromFile && was.types != nil && was.filename == d.filename && was.text == d.text && was.isRestorable() {
			return was.line != d.line
		}
	}
	return false
}

// defsWithNewPositions returns a copy of the session's declarations, with positions updated to match the reloaded
// files. Even an unchanged declaration may have moved to another line.
func (s *Session) defsWithNewPositions(opened []*def) []*def {
	out := slices.Clone(s.defs.list)
	for i, was := range out {
		if !was.fromFile {
			continue
		}
		for _, d := range opened {
			if d.filename == was.filename && d.text == was.text && d.line != was.line {
				other := *was
				other.line, other.col = d.line, d.col
				out[i] = &other
			}
		}
	}
	return out
}
