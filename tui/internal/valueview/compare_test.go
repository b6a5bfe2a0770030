package valueview

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
	"github.com/ramaworkshop/ramaworkshop/internal/linediff"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/tuitest"
)

// Unequal elements are whole, and equal ones are counted.
func TestTrees(t *testing.T) {
	long := strings.Repeat("abc ", 30)
	const rest = `"h": {"i": [7], "j": {}, "k": 0}, "l": 8, "m": 9}`
	for _, c := range []struct {
		name, want, got string
		w               int
		lines           string
	}{
		{
			"a list differs, and a key is missing",
			`{"a0": {"a1": [9 3 6], "b1": [0 8]}, "b0": {"c1": ["x" "y"]}}`,
			`{"a0": {"b1": [0 9]}, "b0": {"c1": ["x" "y"]}}`, 74, `
        want      got
"a0"
  "a1"  [9 3 6] ≠ (absent)
  "b1"  [0 8]   ≠ [0 9]
1 equal value`,
		}, {
			"keys that are not wanted, in the middle and at the end",
			`{"a0": {"a1": [9], "c1": [1 [3]]}, "b0": {}}`,
			`{"a0": {"a1": [9], "b1": nil, "c1": [1 [3]], "d1": nil}, "b0": {"b1": nil}}`, 54, `
        want       got
"a0"
  "b1"  (absent) ≠ nil
  "d1"  (absent) ≠ nil
  2 equal values
"b0"    {}       ≠ {"b1": nil}`,
		}, {
			"reordered records",
			`[Item{a: "bread", b: false} Item{a: "milk", b: true} 1]`, `[Item{a: "milk", b: true} Item{a: "bread", b: false} 1]`, 48, `
   want                   got
0  Item{"bread", false} ≠ Item{"milk", true}
1  Item{"milk", true}   ≠ Item{"bread", false}
1 equal item`,
		}, {
			"short and flat",
			`{"age": 21}`, `{"age": 21.0}`, 74, `
want {"age": 21}                      got {"age": 21.0}`,
		}, {
			"one of them is flat",
			`["a1" "b1"]`, `[["a1" [9 3 6]] ["b1" [0 8]]]`, 60, `
want ["a1" "b1"]
got  [["a1" [9 3 6]] ["b1" [0 8]]]
      ^ first difference`,
		}, {
			"too narrow",
			`{"a": {"b": 1}}`, `{"a": {"b": 2}}`, 51, `
want {"a": {"b": 1}}       got {"a": {"b": 2}}`,
		}, {
			"lists are aligned by what is the same in them",
			`[[9 3 6] ["x" "y"]]`, `[[9 3 6] [0 8 1 1] ["x" "y"]]`, 54, `
   want       got
1  (absent) ≠ [0 8 1 1]
2 equal items`,
		}, {
			"what is the same is folded",
			tuitest.Numbers(60), tuitest.Numbers(60, 30, 31), 60, `
    want   got
30  30   ≠ (absent)
31  31   ≠ (absent)
58 equal items`,
		}, {
			"inside, too",
			`{"a": {"b": [1], "c": [2], "d": [3], "e": [4], "f": [5], "g": [6]}, ` + rest,
			`{"a": {"b": [1], "c": [2], "d": [3], "e": [4], "f": [5], "g": [9]}, ` + rest,
			64, `
       want   got
"a"
  "g"  [6]  ≠ [9]
  5 equal values
3 equal values`,
		}, {
			"long texts are shown around the first difference",
			`{"k": {"text": "` + long + `X` + long + `"}, "l": 1}`,
			`{"k": {"text": "` + long + `Y` + long + `"}, "l": 1}`, 60, `
"k"
  "text"
    want "abc abc abc abc abc abc abc abc abc abc abc abc ab
         c abc abc abc abc abc abc abc abc abc abc abc abc a
         bc abc abc abc abc Xabc abc abc abc abc abc abc abc
          abc abc abc abc abc abc abc abc abc abc abc abc ab
         c abc abc abc abc abc abc abc abc abc "
    got  "abc abc abc abc abc abc abc abc abc abc abc abc ab
         c abc abc abc abc abc abc abc abc abc abc abc abc a
         bc abc abc abc abc Yabc abc abc abc abc abc abc abc
                            ^ first difference
          abc abc abc abc abc abc abc abc abc abc abc abc ab
         c abc abc abc abc abc abc abc abc abc "
1 equal value`,
		}, {
			"other kinds",
			`{"a": {"x": {1: "some text", 2: "some other text"}}, "b": Item{k1: "a", k2: [1]}}`,
			`{"a": {"x": [1 2 3 4 5 6 7 8 9 10 11 12]}, "b": Item{k1: "a", k2: [2]}}`, 60, `
     want              got
"a"
  "x"
    want {1: "some text", 2: "some other text"}
    got  [1 2 3 4 5 6 7 8 9 10 11 12]
"b"  Item{"a", L{1}} ≠ Item{"a", L{2}}`,
		}, {
			"a record as a whole, and sets",
			`User{name: "ada", tags: #{"go" "rama"}}`, `User{name: "ada", tags: #{"go"}}`, 60, `
      want             got
tags  #{"go" "rama"} ≠ #{"go"}
1 equal field`,
		}, {
			"a missing part with parts of its own",
			`{"a": {"x": {1: "some text", 2: "some other text"}}, "b": 1}`, `{"b": 1}`, 60, `
"a"
  want {"x": {1: "some text", 2: "some other text"}}
  got  (absent)
1 equal value`,
		},
	} {
		got := tuitest.PlainLines(Compare(c.want, c.got, c.w))
		if want := strings.TrimPrefix(c.lines, "\n"); got != want {
			t.Errorf("%s: got\n%s\nwant\n%s", c.name, got, want)
		}
	}
}

// The differences beyond the limit are counted.
func TestManyDifferences(t *testing.T) {
	var want, got []any
	for i := range int64(maxDifferences + 25) {
		want, got = append(want, i, value.NewList(i)), append(got, i, value.NewList(i+1))
	}
	lines := Compare(value.String(value.MapOf(want...)), value.String(value.MapOf(got...)), 74)
	if last := tuitest.PlainLines(lines[len(lines)-1:]); len(lines) != maxDifferences+2 ||
		last != "… 25 more differences" {
		t.Errorf("got %d lines, the last %q", len(lines), last)
	}
}

// changed is a value with something else in some places.
func changed(t *rapid.T, v any) any {
	if rapid.IntRange(0, 7).Draw(t, "change") == 0 {
		return valuetest.Any(2).Draw(t, "other")
	}
	var es []any
	for e := range elements(v) {
		if rapid.IntRange(0, 9).Draw(t, "drop") == 0 {
			continue
		}
		switch v.(type) {
		case *value.List:
			es = append(es, changed(t, e.v))
		case *value.Set:
			es = append(es, e.key)
		case *value.Map:
			es = append(es, e.key, changed(t, e.v))
		}
	}
	switch v := v.(type) {
	case *value.List:
		return value.NewList(es...)
	case *value.Set:
		return value.NewSet(es...)
	case *value.Map:
		return value.MapOf(es...)
	case *value.Record:
		for i := range v.Type().Fields {
			v = v.SetAt(i, changed(t, v.At(i)))
		}
		return v
	}
	return v
}

// Whatever is compared, every line fits, and a difference is seen.
func TestCompareProperty(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		a := valuetest.Any(5).Draw(t, "a")
		b := changed(t, a)
		if rapid.Bool().Draw(t, "unrelated") {
			b = valuetest.Any(4).Draw(t, "b")
		}
		if rapid.IntRange(0, 4).Draw(t, "wrap") == 0 {
			for range rapid.IntRange(1, 60).Draw(t, "deep") {
				a, b = value.NewList("same", a), value.NewList("same", b)
			}
		}
		checkComparison(t, value.String(a), value.String(b), rapid.IntRange(1, 130).Draw(t, "w"))
	})
}

func checkComparison(t interface{ Errorf(string, ...any) }, want, got string, w int) {
	lines := Compare(want, got, w)
	var plain []string
	for _, l := range lines {
		l = ansi.Strip(l)
		plain = append(plain, l)
		if draw.Width(l) > max(w, 6) {
			t.Errorf("%s\n%s\nat %d: %q is too wide", want, got, w, l)
		}
		if l != draw.Sanitize(l) {
			t.Errorf("%s\n%s\nat %d: %q moves the cursor", want, got, w, l)
		}
	}
	if want == got || w < 30 {
		return
	}
	// Rows either have both sides, or continue the side that their label has started.
	var sides [2]string
	side := -1
	for _, l := range plain {
		l = strings.TrimSpace(l)
		if a, b, ok := strings.Cut(l, " "+draw.DifferGlyph+" "); ok && !strings.HasSuffix("  "+strings.TrimSpace(a), "  "+b) {
			return
		}
		if a, b, ok := strings.Cut(l, "   got "); ok && a != "want "+b {
			return
		}
		if _, rest, ok := strings.Cut(l, "want "); ok {
			side, l = wantSide, rest
		} else if rest, ok := strings.CutPrefix(l, "got  "); ok {
			side, l = gotSide, rest
		}
		if side >= 0 && !strings.HasPrefix(l, "^") && !strings.Contains(l, " equal ") {
			sides[side] += l
		}
	}
	if sides[wantSide] == sides[gotSide] {
		t.Errorf("%s\n%s\nat %d: no difference in\n%s", want, got, w, strings.Join(plain, "\n"))
	}
}

// Graphemes of several runes do not move the first difference out of sight.
func TestCompareGraphemes(t *testing.T) {
	family := strings.Repeat("👨‍👩‍👧‍👦", 60)
	for _, s := range []string{
		family, strings.Repeat("e\u0301", 100), strings.Repeat("漢字", 50), strings.Repeat("a  ", 40),
	} {
		nested := func(between string, n int64) string {
			return value.String(value.MapOf("k", value.NewList(s+between+s), s, n))
		}
		for _, w := range []int{30, 54, 75} {
			checkComparison(t, value.String(s+"x"+s), value.String(s+"y"+s), w)
			checkComparison(t, nested("x", 1), nested("y", 2), w)
		}
	}
}

// To be read aloud, differences are sentences.
func TestInWords(t *testing.T) {
	for _, c := range []struct{ want, got, lines string }{
		{"3", "nil", ""},
		{`[1 2]`, `[[1] [2]]`, ""},
		{
			`{"a0": {"a1": [9 3 6], "b1": [0 8]}, "b0": [1 [2]], "s": #{1 2}}`,
			`{"a0": {"b1": [0 9]}, "b0": [1 [3] 4], "c0": nil, "s": #{2 3}}`,
			`At "a0", "a1": missing, want [9 3 6].
At "a0", "b1", element 1: want 8, got 9.
At "b0", element 1, element 0: want 2, got 3.
At "b0", element 2: unexpected, got 4.
At "c0": unexpected, got nil.
At "s": 1 is missing.
At "s": 3 is unexpected.`,
		},
	} {
		want := "Want " + c.want + "\nGot  " + c.got
		if c.lines != "" {
			want += "\n" + c.lines
		}
		if got := strings.Join(DescribeComparison(c.want, c.got), "\n"); got != want {
			t.Errorf("got\n%s\nwant\n%s", got, want)
		}
	}
	long := strings.Repeat("{\"a\": ", 12) + "{}" + strings.Repeat("}", 12)
	for _, l := range DescribeComparison(`{"k": `+long+`, "l": [[]]}`, `{"l": []}`)[2:] {
		if draw.Width(l) > 100 {
			t.Errorf("%q is long", l)
		}
	}
	var want, got []any
	for i := range int64(12) {
		want, got = append(want, i, value.NewList()), append(got, i, nil)
	}
	lines := DescribeComparison(value.String(value.MapOf(want...)), value.String(value.MapOf(got...)))
	if last := lines[len(lines)-1]; last != "And 4 more differences." {
		t.Errorf("got %q", last)
	}
}

func TestCompare(t *testing.T) {
	long := strings.Repeat("[1 2 3] ", 3)
	for _, c := range []struct {
		want, got string
		w         int
		lines     []string
	}{
		{"", "", 40, nil},
		{"3", "nil", 40, []string{"want 3               got nil"}},
		{"[1 1 2 2]", "[1 1 1 1]", 24, []string{"want [1 1 2 2]", "got  [1 1 1 1]", "          ^"}},
		{
			long + "A" + long, long + "B" + long, 50,
			[]string{
				"want [1 2 3] [1 2 3] [1 2 3] A[1 2 3] [1 2 3] [1 2",
				"      3]",
				"got  [1 2 3] [1 2 3] [1 2 3] B[1 2 3] [1 2 3] [1 2",
				"                             ^",
				"      3]",
			},
		},
	} {
		got := Compare(c.want, c.got, c.w)
		for i, l := range got {
			got[i] = strings.TrimRight(ansi.Strip(l), " ")
			if draw.Width(l) > c.w {
				t.Errorf("%q is wider than %d", l, c.w)
			}
		}
		if len(got) != len(c.lines) {
			t.Errorf("%.20q: got %q", c.want, got)
			continue
		}
		for i := range got {
			if !strings.HasPrefix(got[i], c.lines[i]) {
				t.Errorf("%.20q: got %q, want %q", c.want, got[i], c.lines[i])
			}
		}
	}
}

func TestDiff(t *testing.T) {
	split := func(s string) []string { return strings.Fields(s) }
	es := linediff.Diff(split("a b c d e f g h i"), split("a b c x e f g h i y"))
	var a, b, ops []string
	for _, e := range es {
		ops = append(ops, string(e.Op)+e.Text)
		if e.Op != '+' {
			a = append(a, e.Text)
		}
		if e.Op != '-' {
			b = append(b, e.Text)
		}
	}
	if strings.Join(a, " ") != "a b c d e f g h i" || strings.Join(b, " ") != "a b c x e f g h i y" {
		t.Errorf("got %q", ops)
	}
	if !slices.Contains(ops, "-d") || !slices.Contains(ops, "+x") || len(ops) != 11 {
		t.Errorf("got %q", ops)
	}
	far := DiffLines(linediff.Diff(split("1 2 3 4 5 6 7 8 9 0"), split("1 2 3 4 5 6 7 8 9 x")))
	if got := tuitest.PlainLines(far); got != "…\n  7\n  8\n  9\n- 0\n+ x" {
		t.Errorf("got\n%s", got)
	}
}

func TestSimilarKeysLookDifferent(t *testing.T) {
	long := strings.Repeat("z", 900)
	for _, c := range []struct {
		want, got any
		shown     string
	}{
		{value.NewSet("caf\u00e9", long), value.NewSet("cafe\u0301", long), `\u0301`},
		{value.MapOf("caf\u00e9", long), value.MapOf("cafe\u0301", long), `\u0301`},
		{value.NewSet(long + "X"), value.NewSet(long + "Y"), "Y"},
	} {
		text := strings.Join(Compare(value.String(c.want), value.String(c.got), 74), "\n")
		if !strings.Contains(text, c.shown) {
			t.Errorf("no %s in\n%s", c.shown, text)
		}
	}
}
