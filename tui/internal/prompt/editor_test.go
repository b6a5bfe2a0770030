package prompt

import (
	"testing"

	tea "charm.land/bubbletea/v2"
)

func TestSubmittedInputDoesNotChange(t *testing.T) {
	for _, late := range []tea.Msg{
		tea.KeyPressMsg{Code: '2', Text: "2"},
		tea.KeyPressMsg{Code: tea.KeyBackspace},
		tea.KeyPressMsg{Code: 'c', Mod: tea.ModCtrl},
		tea.PasteMsg{Content: "2"},
	} {
		m := NewEditor(EditorOptions{Whole: func(string) bool { return true }, Width: 40, Height: 10})
		m.Update(tea.KeyPressMsg{Code: '1', Text: "1"})
		m.Update(tea.KeyPressMsg{Code: tea.KeyEnter})
		m.Update(late)
		if got := m.Value(); got != "1" {
			t.Errorf("after %v, the input is %q, want %q", late, got, "1")
		}
	}
}
