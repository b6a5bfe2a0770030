package brief

import (
	"fmt"
	"math"
	"regexp"
	"runtime"
	"slices"
	"strings"
	"testing"
	"unicode"

	"github.com/charmbracelet/x/ansi"
	"github.com/google/uuid"
	"golang.org/x/text/unicode/norm"
	"pgregory.net/rapid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/engine/value/valuetest"
)

var item = value.RecordTypeOf("main.Item", "id", "name", "done")

func TestValue(t *testing.T) {
	long := strings.Repeat("abc", 20)
	for _, c := range []struct {
		v    any
		want string
	}{
		{value.NewRecord(item, "bob", "Rob", long), `Item{"bob", "Rob", "abcabca"…}`},
		{value.NewRecord(item, long, "Rob", true), `Item{"abcabcab"…, "Rob", true}`},
		{value.NewRecord(item, value.NewList(1.0), value.EmptyMap, nil), `Item{L{1.0}, M{}, nil}`},
		{value.MapOf("createdAtMillis", int64(1735689600000), "name", "Bob"), `{"name": "Bob", …}`},
		{value.NewList(int64(math.MaxInt64), int64(math.MaxInt64)), `[9223372036854775807 …]`},
		{value.Shortened(value.NewSet("a"), 3), `#{"a" … 3 more}`},
		{value.Shortened("a", 3), `"a"… (3 more bytes)`},
	} {
		if got := Value(c.v, 30); got != c.want {
			t.Errorf("got %s, want %s", got, c.want)
		}
	}
}

func TestPair(t *testing.T) {
	long := strings.Repeat("abc", 20)
	for _, c := range []struct {
		a, b any
		want string
	}{
		{"caf\u00e9", "cafe\u0301", `"caf\u00e9" "cafe\u0301"`},
		{"café", "cafe", `"café" "cafe"`},
		{"東京", "大阪", `"東京" "大阪"`},
		{"ada", "\u0430da", `"ada" "\u0430da"`},
		{"a b", "a  b", `"a b" "a \x20b"`},
		{value.NewList(long, "milk"), value.NewList(long, "cream"), `[… 1: "milk"] [… 1: "cream"]`},
		{value.NewList(long, "a"), value.NewList(long, "a", "b"), `[… 1: "a"] [… 2: "b"]`},
		{
			value.NewRecord(item, long, "a", true), value.NewRecord(item, long, "b", true),
			`Item{…, name: "a", …} Item{…, name: "b", …}`,
		},
		{value.NewRecord(value.RecordTypeOf("T", "a"), nil), value.NewRecord(value.RecordTypeOf("T", "b"), nil), `T{a: nil} T{b: nil}`},
	} {
		if a, b := Pair(c.a, c.b, 30); a+" "+b != c.want {
			t.Errorf("got %s %s, want %s", a, b, c.want)
		}
	}
}

func checkLine(t interface{ Fatalf(string, ...any) }, text string, w int) {
	if ansi.StringWidth(text) > w || ansi.StringWidthWc(text) > w || value.Escape(text) != text {
		t.Fatalf("%.200q is not a safe line of %d cells", text, w)
	}
}

// similarValues generates two values that differ in one part.
func similarValues(t *rapid.T) (a, b any) {
	pad := strings.Repeat(rapid.SampledFrom([]string{"x", "漢", " ", "é", "\x00", "\xff", "…"}).Draw(t, "pad"),
		rapid.IntRange(0, 90).Draw(t, "length"))
	named := func(name string) any { return value.NewRecord(value.RecordTypeOf(name, "f"), pad) }
	pair := rapid.SampledFrom([][2]any{
		{valuetest.Any(2).Draw(t, "a"), valuetest.Any(2).Draw(t, "b")},
		{pad + "\u00e9" + pad, pad + "e\u0301" + pad}, {pad + "a b", pad + "a  b"}, {pad, pad + " "},
		{pad + "\ufe0f", pad}, {int64(1), 1.0}, {"1", int64(1)}, {-1.2345678901234567e-300, -1.2345678901234567e-301},
		{uuid.UUID{15: 1}, uuid.UUID{15: 2}}, {[]byte(pad + "a"), []byte(pad + "b")}, {named("a.T"), named("b.T")},
		{value.NewList(pad), value.NewSet(pad)}, {value.NewSet(pad + "a"), value.NewSet(pad+"a", pad+"b")},
	}).Draw(t, "pair")
	for range rapid.IntRange(0, 10).Draw(t, "depth") {
		other, kind := valuetest.Any(1).Draw(t, "other"), rapid.IntRange(0, 4).Draw(t, "kind")
		for i, v := range pair {
			pair[i] = []any{value.NewList(other, v, pad), value.NewSet(other, v), value.MapOf(pad, other, "z", v),
				value.MapOf(v, other), value.NewRecord(item, other, v, pad)}[kind]
		}
	}
	return pair[0], pair[1]
}

func TestUnequalValuesLookDifferent(t *testing.T) {
	seen := func(s string) string {
		return strings.Join(strings.Fields(norm.NFC.String(strings.ReplaceAll(s, "\ufe0f", ""))), " ")
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := similarValues(t)
		w := rapid.IntRange(30, 200).Draw(t, "w")
		x, y := Pair(a, b, w)
		checkLine(t, x, w)
		checkLine(t, y, w)
		if !value.Equal(a, b) && seen(x) == seen(y) {
			t.Fatalf("%s looks like %s", x, y)
		}
	})
}

// A tree generates values in which no two leaves are alike, so that a part in the wrong place is noticed.
type tree struct {
	*rapid.T
	leaves int64
}

// pair returns a value, and a copy in which some leaves differ.
func (g *tree) pair(depth int) (a, b any) {
	kind := rapid.IntRange(0, 5).Draw(g.T, "kind")
	if depth == 0 || kind > 3 {
		g.leaves += 2
		other := g.leaves + rapid.Int64Range(0, 4).Draw(g.T, "differs")/4
		if kind%2 == 0 {
			return g.leaves, other
		}
		text := strings.Repeat(fmt.Sprint(g.leaves, "漢"), rapid.IntRange(0, 20).Draw(g.T, "length"))
		return fmt.Sprint(text, g.leaves), fmt.Sprint(text, other)
	}
	var as, bs [3]any
	for i := range as {
		as[i], bs[i] = g.pair(depth - 1)
	}
	build := func(e [3]any) any {
		return []any{value.NewRecord(item, e[:]...), value.NewList(e[:]...), value.NewSet(e[:]...),
			value.MapOf("a", e[0], "name", e[1], "z", e[2])}[kind]
	}
	return build(as), build(bs)
}

var (
	shownString = regexp.MustCompile(`^(…?)"([^"]*)"(…?)`)
	shownNumber = regexp.MustCompile(`^\d+`)
	shownOpen   = map[value.Kind]*regexp.Regexp{
		value.KindRecord: regexp.MustCompile(`^Item\{`), value.KindList: regexp.MustCompile(`^(\[|L\{)`),
		value.KindSet: regexp.MustCompile(`^(#|Set)\{`), value.KindMap: regexp.MustCompile(`^M?\{`),
	}
	shownGap   = regexp.MustCompile(`^…[], }]`)
	shownLabel = regexp.MustCompile(`^"?(\w+)"?: `)
)

// read consumes a true account of v from the start of text.
func read(text string, v any) (rest string, ok bool) {
	switch v := v.(type) {
	case int64:
		return strings.TrimPrefix(text, fmt.Sprint(v)), shownNumber.FindString(text) == fmt.Sprint(v)
	case string:
		m := shownString.FindStringSubmatch(text)
		if m == nil {
			return "", false
		}
		ok, _ = regexp.MatchString("^"+strings.ReplaceAll(m[1]+m[2]+m[3], "…", ".*")+"$", v)
		return text[len(m[0]):], ok
	}
	open := shownOpen[value.KindOf(v)].FindString(text)
	text, unread, hasGap := text[len(open):], First(v, Len(v)), false
	for open != "" && text != "" {
		text = strings.TrimLeft(text, ", ")
		if text[0] == ']' || text[0] == '}' {
			return text[1:], hasGap == (len(unread) > 0)
		}
		if shownGap.MatchString(text) {
			text, hasGap = text[len("…"):], true
			continue
		}
		label := shownLabel.FindStringSubmatch(text)
		i := slices.IndexFunc(unread, func(e Element) bool {
			rest, ok = read(shownLabel.ReplaceAllString(text, ""), e.Value)
			return ok && (label == nil || label[1] == value.Text(e.Key))
		})
		isPlaced := label != nil || value.KindOf(v) == value.KindSet || i == 0 && !hasGap
		if i < 0 || !isPlaced {
			break
		}
		text, unread = rest, slices.Delete(unread, i, i+1)
	}
	return "", false
}

// occurs reports whether text is a true account of v or, if it is between marks, of a part of v.
func occurs(text string, v any) bool {
	if rest, ok := read(text, v); ok && rest == "" {
		return true
	}
	if !strings.HasPrefix(text, "…") || !strings.HasSuffix(text, "…") {
		return false
	}
	return slices.ContainsFunc(First(v, Len(v)), func(e Element) bool {
		return occurs(strings.Trim(text, "…"), e.Value) || occurs(text, e.Value)
	})
}

func TestShownPartsAreInPlace(t *testing.T) {
	if occurs(`Item{"b", "a", …}`, value.NewRecord(item, "a", "b", "c")) || occurs(`["a"]`, value.NewList("a", "b")) {
		t.Fatal("the test accepts swapped fields or an unmarked omission")
	}
	rapid.Check(t, func(t *rapid.T) {
		a, b := (&tree{T: t}).pair(3)
		w := rapid.IntRange(30, 200).Draw(t, "w")
		x, y := Pair(a, b, w)
		for text, v := range map[string]any{Value(a, w): a, Printer{}.Record(a, w): a, x: a, y: b} {
			checkLine(t, text, w)
			if !occurs(text, v) {
				t.Fatalf("%s is not true of %v", text, v)
			}
		}
	})
}

func TestBadInput(t *testing.T) {
	huge := strings.Repeat("\x1b[2J\xff", 4<<20)
	marks := strings.Repeat("\u0301", 1<<16)
	for name, build := range map[string]func(end string) any{
		"20 MB": func(end string) any { return value.MapOf("k", huge+end) },
		"marks": func(end string) any { return marks + end },
		"names": func(end string) any { return value.NewRecord(value.RecordTypeOf("\x1b[", "a", "\n"), marks, end) },
		"long":  func(end string) any { return value.NewList(append(make([]any, 20_000), end)...) },
		"deep": func(end string) (v any) {
			v = end
			for range value.MaxDepth {
				v = value.NewList(v)
			}
			return v
		},
	} {
		a, b := build("Y"), build("Z")
		x, y := Pair(a, b, 40)
		if !strings.Contains(x, "Y") || !strings.Contains(y, "Z") {
			t.Errorf("%s: got %s and %s", name, x, y)
		}
		checkLine(t, x, 40)
		for w := -1; w < 50; w++ {
			checkLine(t, Value(a, w), max(1, w))
		}
		if n := testing.AllocsPerRun(1, func() { Value(a, 40) }); n > 5000 {
			t.Errorf("%s: %v allocations for 40 cells", name, n)
		}
	}
}

func TestCellsIsAnUpperBound(t *testing.T) {
	for r := range rune(0x20000) {
		if s := string(r); unicode.IsPrint(r) && Cells(s) < max(ansi.StringWidth(s), ansi.StringWidthWc(s)) {
			t.Errorf("%U is wider than %d", r, Cells(s))
		}
	}
}

// Narrowed runs for every frame, so it must not print huge elements.
func TestNarrowedCopiesLittle(t *testing.T) {
	huge := strings.Repeat("a", 20<<20)
	c := Change{Old: value.NewList("x", huge+"1"), New: value.NewList("y", huge+"2")}
	var before, after runtime.MemStats
	runtime.ReadMemStats(&before)
	path := c.Narrowed().Path
	runtime.ReadMemStats(&after)
	if n := after.TotalAlloc - before.TotalAlloc; n > 1<<20 || path != nil {
		t.Errorf("allocated %d bytes, and narrowed two changes to %v", n, path)
	}
}
