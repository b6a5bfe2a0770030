package draw

import (
	"strings"
	"testing"
)

// TestFoldCode checks that code that is too wide is wrapped in the usual style of its language.
func TestFoldCode(t *testing.T) {
	for _, c := range []struct {
		name, text string
		w          int
		isGo       bool
		want       string
	}{
		{"fits", "LocalSelect(\"$$lists\")", 40, true, "LocalSelect(\"$$lists\")"},
		{"value", `{#uuid "019b…": {"name": "At home", "open": 2}}`, 41, false,
			"{#uuid \"019b…\": {\"name\": \"At home\",\n    \"open\": 2}}"},
		{"tabs", "s.Source(\n\tLocalSelect(\"$$profiles\", Key(\"*username\", \"lists\"), All),", 40, true,
			"s.Source(\n    LocalSelect(\"$$profiles\",\n        Key(\"*username\", \"lists\"), All),"},
		{"comment", "Path(MapVals, ...)     // keys of all that are there, in order", 30, true,
			"Path(MapVals, ...)\n    // keys of all that are\n    // there, in order"},
		{"command", `ramaworkshop deploy --action launch --source 09-your-own/polls \` + "\n  --tasks 4", 40, false,
			"ramaworkshop deploy --action launch \\\n  --source 09-your-own/polls \\\n  --tasks 4"},
		{"quoted", `ramaworkshop select TodoAppModule '$$profiles' 'Key("alice", "location")'`, 50, false,
			"ramaworkshop select TodoAppModule '$$profiles' \\\n  'Key(\"alice\", \"location\")'"},
		{"picture", "depot ───────────────▶ topology ───────────────▶ PState", 20, false,
			"depot ───────────────▶ topology ───────────────▶ PState"},
		{"columns", "replica 1  leader    1 2 3\nreplica 2  follower  1 2", 20, false,
			"replica 1  leader    1 2 3\nreplica 2  follower  1 2"},
		{"one word", "a" + strings.Repeat("b", 50), 20, true, "a" + strings.Repeat("b", 50)},
	} {
		if got := WrapCode(c.text, c.w, c.isGo); got != c.want {
			t.Errorf("%s:\n%s\nwant\n%s", c.name, got, c.want)
		}
	}
}
