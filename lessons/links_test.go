package lessons

import "testing"

func TestLinkDefinitionsFollowTheirUses(t *testing.T) {
	links := FindLinkDefinitions("[The  Guide]: <a b>\n  'title'\n\n> [q]: /q\n\n```\n[code]: /no\n```\n")
	for text, added := range map[string]string{
		"See [it][the\nguide].":  "\n\n[The  Guide]: <a b>\n  'title'",
		"See [Q], and [q][].":    "\n\n[q]: /q",
		"See [q].\n\n[q]: /mine": "",
		"See [code].":            "",
	} {
		if got := links.AppendTo(text); got != text+added {
			t.Errorf("%q became %q", text, got)
		}
	}
}
