package program

import (
	"fmt"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Steps is the journal of a REPL session's latest inputs. It begins with the last input that changed state or invoked a
// query, and includes any read-only inputs after that one. The journal of a simulated session covers all recent
// inputs.
type Steps struct {
	// Text is what the user typed for the first of these inputs.
	Text string
	// To replay the journal, apply Before and then Entries. Before rebuilds the starting state, and Entries records
	// what the inputs did.
	Before, Entries []*journal.Entry
	// Source is the source file or REPL input that the journal refers to most often.
	Source exercises.File
	// Files are the files that the session has loaded.
	Files []exercises.File
	// Note tells the user how many entries were omitted. It is empty if none were.
	Note string
	// Base is the number of entries of a simulated session that precede Entries.
	Base int64
}

// Steps fetches the journal from the REPL's child process. The journal is empty until the user has run something on a
// task. Do not call Steps while the REPL is evaluating an input.
func (s *Session) Steps() (*Steps, error) {
	if j := s.journal; s.o.Simulated != nil {
		return &Steps{
			Before: j.before, Entries: slices.Clip(j.entries), Base: j.base, Source: s.sourceOf(j.latest), Files: s.o.Files,
		}, nil
	}
	out := &Steps{}
	if err := s.run.Send(frameTell, nil); err != nil {
		return out, nil // the child has exited; the next call of Run reports that
	}
	var got received
	total := -1
	head := journalHeader{}
	for f := range s.run.Frames() {
		var err error
		switch f.Kind {
		case frameStory:
			head, err = decode[journalHeader](f.Data)
			total = head.Before + head.Entries
		case frameEntries:
			err = got.take(f.Data)
		default:
			s.pendingOutput = append(s.pendingOutput, f)
		}
		if err != nil {
			return nil, err
		}
		if len(got.entries) == total {
			break
		}
	}
	if len(got.entries) != total {
		return out, nil
	}
	out.Text = s.inputs[head.Name]
	out.Entries, out.Before = got.entries[:head.Entries], got.entries[head.Entries:]
	out.Source, out.Files = s.sourceOf(out.Entries), s.o.Files
	if head.More > 0 {
		out.Note = fmt.Sprintf("Showing the first %d entries (%d more omitted).", head.Entries, head.More)
	}
	return out, nil
}

// sourceOf returns the source file or REPL input that the journal entries refer to most often.
func (s *Session) sourceOf(es []*journal.Entry) (out exercises.File) {
	maxCount, counts := 0, map[string]int{}
	for _, e := range es {
		name, _, _ := dataflow.Pos(e.At).Split()
		if counts[name]++; name == "" || counts[name] <= maxCount {
			continue
		}
		if text, ok := s.inputs[name]; ok {
			maxCount, out = counts[name], exercises.File{Name: name, Text: []byte(text)}
		}
		if i := slices.IndexFunc(s.o.Files, func(f exercises.File) bool { return f.Name == name }); i >= 0 {
			maxCount, out = counts[name], s.o.Files[i]
		}
	}
	return out
}
