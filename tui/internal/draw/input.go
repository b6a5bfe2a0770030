package draw

import (
	"strings"

	tea "charm.land/bubbletea/v2"
)

// Input is a single-line text field whose cursor is always at the end.
type Input struct {
	text []byte
	// old says that the text is from before: what is typed takes its place.
	old bool
}

// NewInput returns a field with an initial text. Typing replaces that text, unless the user first presses right or end.
func NewInput(before string) *Input { return &Input{text: []byte(before), old: before != ""} }

// String returns the text.
func (i *Input) String() string { return string(i.text) }

// IsBlank reports whether the text is empty or only white space.
func (i *Input) IsBlank() bool { return strings.TrimSpace(i.String()) == "" }

// Insert adds s to the text, as if it had been typed.
func (i *Input) Insert(s string) {
	if i.old {
		i.text, i.old = nil, false
	}
	i.text = append(i.text, s...)
}

// HandleKey applies a key press, and reports whether the key edited the text.
func (i *Input) HandleKey(key tea.KeyPressMsg) bool {
	switch name := key.String(); {
	case i.old && (name == "backspace" || name == "delete" || name == "ctrl+w"):
		i.text, i.old = nil, false
	case name == "right" || name == "end": // to go on with it
		i.old = false
		return false
	case name == "backspace":
		if len(i.text) == 0 {
			return false
		}
		i.text = i.text[:len(i.text)-Backspace(i.text)]
	case name == "ctrl+w":
		s := strings.TrimRight(string(i.text), " ")
		i.text = []byte(s[:strings.LastIndex(s, " ")+1])
	case name == "ctrl+u":
		i.text, i.old = nil, false
	case key.Text != "" && key.Mod&^tea.ModShift == 0:
		i.Insert(Sanitize(key.Text))
	default:
		return false
	}
	return true
}

// Render draws the prompt, the text and the cursor in at most w cells. A long text is truncated on the left.
func (i *Input) Render(prompt string, w int) string {
	text := string(i.text)
	if room := w - Width(prompt) - 2; Width(text) > room {
		text = "…" + DropLeft(text, Width(text)-room+1)
	}
	if i.old {
		text = Selected.Reverse(true).Render(text)
	}
	return Truncate(Key.Render(prompt)+text+"▏", w)
}
