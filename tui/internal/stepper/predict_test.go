package stepper

import "testing"

func TestAlike(t *testing.T) {
	for _, c := range []struct {
		guess, printed string
		want           bool
	}{
		{"a 1", "a 1\n", true},
		{"  a   1 ", "a 1\n", true},
		{`"a 1"`, "a 1\n", true},
		{"[a b]", `["a" "b"]` + "\n", true},
		{"[a, b]", `["a" "b"]` + "\n", true},
		{"{a:1}", `{"a": 1}`, true},
		{"{ a : 1 }", `{"a": 1}`, true},
		{"one two", "one\ntwo\n", true},
		{"x nil", "x <nil>\n", true},
		{"a 1", "a 2\n", false},
		{"a1", "a 1\n", false},
		{"A 1", "a 1\n", false},
		{"a", "a a", false},
	} {
		if got := alike(c.guess, c.printed); got != c.want {
			t.Errorf("alike(%q, %q) is %v", c.guess, c.printed, got)
		}
	}
	for guess, want := range map[string]bool{
		"nothing more": true, "Nothing more.": true, "nothing": true, `"nothing  more"`: true, "more": false, "": false,
	} {
		if isNothing(guess) != want {
			t.Errorf("isNothing(%q) is %v", guess, !want)
		}
	}
}
