package valueview

import (
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// keyRun returns a journal whose partitioning keys are "alice", 3, 4, a list and "us", in this order.
func keyRun() []*journal.Entry {
	user := value.RecordTypeOf("User", "id", "age")
	pair := value.NewList("a", "b")
	return []*journal.Entry{
		{ID: 1, Kind: journal.Append, Object: "*d", Why: "HashBy", Key: "alice", New: "alice"},
		{ID: 2, Kind: journal.Append, Object: "*users", Key: int64(3), New: value.NewRecord(user, int64(3), int64(3))},
		{ID: 3, Kind: journal.Append, Object: "*users", Key: int64(4), New: value.NewRecord(user, int64(4), int64(3))},
		{ID: 4, Kind: journal.Hop, At: "a.go:1:1", Key: pair, Names: []string{"*p"}, Vals: []any{pair}},
		{ID: 5, Kind: journal.Select, Object: "$$p", Text: `Key("us")`},
		// This hop has no key.
		{ID: 6, Kind: journal.Hop, At: "a.go:2:1", Names: []string{"*count"}, Vals: []any{int64(9)}},
	}
}

// TestKeyColors checks that partitioning keys are coloured and that the text is unchanged. A number must be coloured
// only where it is used as a key.
func TestKeyColors(t *testing.T) {
	k := NewKeyColors(keyRun())
	user := value.RecordTypeOf("User", "id", "age")
	colour := func(v any) string {
		s, ok := k.Style(v)
		if !ok {
			t.Fatalf("%s is no key", Format(v))
		}
		return strings.Split(s.Render("x"), "x")[0]
	}
	alice, three, pair, us := colour("alice"), colour(int64(3)), colour(value.NewList("a", "b")), colour("us")
	if alice == three || alice == pair || alice == us || three == us {
		t.Error("two of the first keys have one colour")
	}
	on := func(c, s string) string { return c + s + "\x1b[m" }
	for _, c := range []struct {
		name string
		v    any
		want string
	}{
		{"", "alice", on(alice, `"alice"`)},
		{"", "al", `"al"`},
		{"*count", int64(3), "3"},
		{"*id", int64(3), on(three, "3")},
		{"", value.NewRecord(user, int64(3), int64(3)), "User{" + on(three, "3") + ", 3}"},
		{"", value.NewMap(value.Entry{K: int64(3), V: int64(3)}), "{" + on(three, "3") + ": 3}"},
		{"", value.NewMap(value.Entry{K: "us", V: "alice"}), "{" + on(us, `"us"`) + ": " + on(alice, `"alice"`) + "}"},
		{"", value.NewSet(int64(3), int64(5)), "#{" + on(three, "3") + " 5}"},
		{"", value.NewList(int64(3), value.NewList("a", "b")), "[3 " + on(pair, `["a" "b"]`) + "]"},
		{"", nil, "nil"},
	} {
		got := k.FormatNamed(c.name, c.v, MaxFormatted)
		if got != c.want {
			t.Errorf("%s %s: %q, want %q", c.name, Format(c.v), got, c.want)
		}
		if plain := ansi.Strip(got); plain != Format(c.v) || (*KeyColors)(nil).FormatNamed(c.name, c.v, MaxFormatted) != plain {
			t.Errorf("%q is printed as %q", Format(c.v), plain)
		}
	}
	if got, want := k.FormatPath(`Key("us"), Key(3), Sub(3)`), "Key("+on(us, `"us"`)+"), Key("+on(three, "3")+"), Sub(3)"; got != want {
		t.Errorf("the path is %q, want %q", got, want)
	}
	if long := strings.Repeat("x", 2*MaxFormatted); ansi.Strip(k.Format(long)) != Format(long) {
		t.Error("a long text is printed in another way")
	}
}

// TestNoKeyColors checks that nothing is coloured if the run has no keys, or the KeyColors is nil.
func TestNoKeyColors(t *testing.T) {
	for _, k := range []*KeyColors{nil, NewKeyColors(nil)} {
		if got := k.FormatKey("a") + k.FormatPath(`Key("a")`); got != `"a"Key("a")` {
			t.Errorf("got %q", got)
		}
	}
}

// TestInheritedColors checks that keys keep their colours when their order changes, and across a run without keys. A
// new key must not take the colour of an old one.
func TestInheritedColors(t *testing.T) {
	var last *KeyColors
	colors := map[string]string{}
	for _, run := range []string{"a b c", "c new b a", "", "b", "a b c new"} {
		var entries []*journal.Entry
		for key := range strings.FieldsSeq(run) {
			entries = append(entries, &journal.Entry{Kind: journal.Hop, Key: key})
		}
		k := NewKeyColors(entries)
		k.Inherit(last)
		last = k
		used := map[string]bool{}
		for key := range strings.FieldsSeq(run) {
			style, _ := k.Style(key)
			got := style.Render("x")
			if want, ok := colors[key]; ok && got != want || used[got] {
				t.Errorf("run %q: %s has the colour %q; it had %q", run, key, got, want)
			}
			colors[key], used[got] = got, true
		}
	}
}
