package draw

import "testing"

func TestFindWhenLowercasingChangesLength(t *testing.T) {
	for word, want := range map[string]Match{
		"depot": {"İẞ ", "Depot", "!"}, "task": {"ȺȺ ", "task", ""}, "straße": {"", "STRAẞE", " 1"},
	} {
		if got, _ := Find(want.Before+want.Word+want.After, word); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}
