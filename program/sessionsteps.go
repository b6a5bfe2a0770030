package program

import (
	"fmt"
	"slices"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/exercises"
)

// Steps are what the last text that changed something, or asked a query, has done on tasks, with what was read since.
type Steps struct {
	// Text is the one, as it was typed.
	Text string
	// Before makes the state that it began with.
	Before, Entries []*journal.Entry
	// Source is the file, or the text, that most of it happened in.
	Source exercises.File
	// Note is something to know about the entries, "" for nothing.
	Note string
}

// Steps tells of them. It may be called while nothing runs; without entries nothing was done.
func (s *Session) Steps() (*Steps, error) {
	out := &Steps{}
	if err := s.run.Send(frameTell, nil); err != nil {
		return out, nil // the next text tells that the child has ended
	}
	var got received
	all := -1
	head := storyHead{}
	for f := range s.run.Frames() {
		var err error
		switch f.Kind {
		case frameStory:
			head, err = decode[storyHead](f.Data)
			all = head.Before + head.Entries
		case frameEntries:
			err = got.take(f.Data)
		default:
			s.late = append(s.late, f)
		}
		if err != nil {
			return nil, err
		}
		if len(got.entries) == all {
			break
		}
	}
	if len(got.entries) != all {
		return out, nil
	}
	out.Text = s.said[head.Name]
	out.Entries, out.Before = got.entries[:head.Entries], got.entries[head.Entries:]
	out.Source = s.sourceOf(out.Entries)
	if head.More > 0 {
		out.Note = fmt.Sprintf("Showing the first %d entries (%d more omitted).", head.Entries, head.More)
	}
	return out, nil
}

// sourceOf finds the file or text in which most entries happened.
func (s *Session) sourceOf(es []*journal.Entry) (out exercises.File) {
	most, times := 0, map[string]int{}
	for _, e := range es {
		name, _, _ := strings.Cut(e.At, ":")
		if times[name]++; name == "" || times[name] <= most {
			continue
		}
		if text, ok := s.said[name]; ok {
			most, out = times[name], exercises.File{Name: name, Text: []byte(text)}
		}
		if i := slices.IndexFunc(s.o.Files, func(f exercises.File) bool { return f.Name == name }); i >= 0 {
			most, out = times[name], s.o.Files[i]
		}
	}
	return out
}
