package clojure

import (
	"strings"
	"unicode/utf8"

	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// A note is a comment above the line of a form.
type note struct {
	text string
	once bool // printed only at its first occurrence in the output
	kind noteKind
}

type noteKind uint8

const (
	warning     noteKind = iota // Rama may run the form differently
	explanation                 // why the translator added the form
	todo                        // the user has to write the form; listed by an export, but not printed as a comment
)

const (
	noteRerun  = "Rama can rerun finished records, so keep handlers idempotent."
	noteUnify  = "Rama needs this variable in every branch."
	noteCommit = "Commit the writes first: Rama's append does not wait for them."
	noteAppend = "DepotAppend: in a stream topology, Rama appends before the event's writes are committed, unless a " +
		"partitioner follows the writes."
	noteInitial = "Rama needs an initial value to aggregate into this PState."
	noteListKey = "Rama orders keys by their serialized bytes, so a range over vectors can select the wrong keys. Use " +
		"nested subindexed maps, or strings of fixed width."
	noteUnsorted   = "Rama sorts a nested collection only if it is subindexed."
	noteListSize   = "WithoutSize is left out, because one user reports that Rama rejects it for a vector."
	noteMixedKeys  = "A record, whose keys are keywords, meets a map with string keys here. Convert one of them."
	noteRecordKeys = "The keys of a record are keywords. Convert them to strings with name."
	noteMirror     = " is defined elsewhere. Check its namespace, and whether its keys are keywords or strings."
	noteEmits      = "To emit several values, or several times, write this as a deframaop."
	noteCaptured   = "This function captures %s. Pass a value as an argument if it differs between uses."
	noteLarge      = "This value may be too large for a JVM method. If so, read it from a file."
	noteEscapedKey = "This key is spelled differently as a keyword, so a computed key does not match it."
	noteBytes      = "Clojure compares byte arrays by identity, also as keys and elements."
	noteHash       = "This hash differs from the workshop's, and from that of Rama's partitioners."
	notePow        = "With a Double, the last digits of the result can differ on the JVM."
	noteOrder      = "Clojure visits a set or a map in no particular order, and a string as characters."
	noteRecursive  = "Dataflow restricts macros, so define this path outside the module."

	noteTaskGlobal = "Rama takes a constant here, and does not call a function for each task. For state per task, " +
		"return a TaskGlobalObject, and create the state in its prepareForTask."
	noteInvalidUTF8 = "The Go string is not valid UTF-8, so U+FFFD replaces its invalid bytes. Use a byte array."
)

func (f *form) withNote(text string) *form { return f.with(warning, text) }

func (f *form) with(kind noteKind, text string) *form {
	f.notes = append(f.notes, note{text: text, kind: kind})
	return f
}

func (t *translator) withRemarks(f *form) *form {
	for _, text := range t.remarks[f.at] {
		f.withNote(text)
	}
	return f
}

// withDifference notes how goName behaves differently in Rama, if the DSL reference lists a difference.
func (f *form) withDifference(goName string) *form {
	if e := lessons.EntryOf(goName); e != nil && e.Differs != "" {
		f.notes = append(f.notes, note{text: goName + ": " + strings.ReplaceAll(e.Differs, "`", ""), once: true})
	}
	return f
}

// allNotes returns the notes of f and of the forms inside it.
func (f *form) allNotes() []note {
	notes := append([]note(nil), f.notes...)
	for _, k := range f.kids {
		notes = append(notes, k.allNotes()...)
	}
	return notes
}

// wrappedComment formats text as an indented comment that fits in maxWidth.
func wrappedComment(text string, indent int) []Line {
	indent = min(indent, maxWidth/2)
	var rows []string
	for _, word := range strings.Fields(text) {
		if last := len(rows) - 1; last >= 0 && indent+utf8.RuneCountInString(";; "+rows[last]+" "+word) <= maxWidth {
			rows[last] += " " + word
		} else {
			rows = append(rows, word)
		}
	}
	lines := comment(strings.Join(rows, "\n"))
	for i := range lines {
		lines[i].Text = strings.Repeat(" ", indent) + lines[i].Text
	}
	return lines
}
