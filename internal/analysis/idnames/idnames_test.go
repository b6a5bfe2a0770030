package idnames

import (
	"fmt"
	"go/token"
	"testing"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

func TestParseKey(t *testing.T) {
	names, id := New(), uuid.UUID{15: 1}
	names.Set(id, "home")
	record := value.NewRecord(value.RecordTypeOf("main.Place", "home"), id)
	for text, want := range map[string]any{
		"home": id, id.String(): id, `"home"`: "home", "1.50": 1.5, "[home 2]": value.NewList(id, int64(2)),
		"[null, 2]": value.NewList(nil, int64(2)), "Place{home}": record, value.Exact(record): record,
		"work": nil, "[1": nil, "": nil,
	} {
		got, err := names.ParseKey(text, record)
		if !value.Equal(got, want) || (err != nil) != (want == nil) {
			t.Errorf("%q: got %v, %v; want %v", text, got, err, want)
		}
	}
}

func TestGeneratedNames(t *testing.T) {
	for layout, longest := range map[string]int{
		"0194f000-0000-7000-8000-00000000%04x": 6, "0194f000-0000-7000-8000-0000%04x0000": 10,
		"0000%04x-0000-7000-8000-000000000000": 10, "0194f000-0000-7000-%04x-000000000000": 34,
	} {
		names := New()
		given := map[uuid.UUID]string{}
		for i := range 1000 {
			id := uuid.MustParse(fmt.Sprintf(layout, i))
			names.Add(id)
			given[id] = names.Apply(id.String())
		}
		for id, name := range given {
			found, _ := names.Lookup(name)
			if found != id || names.Apply(id.String()) != name || len(name) > longest || !token.IsIdentifier(name) {
				t.Fatalf("%v was named %s, which now stands for %v", id, name, found)
			}
		}
	}
}

func TestOneNameForEachID(t *testing.T) {
	a, b := uuid.UUID{15: 1}, uuid.UUID{15: 2}
	names := New()
	check := func(want string) {
		t.Helper()
		text := fmt.Sprintf(`[%v %v] "\"%[1]v"`, a, b)
		want += fmt.Sprintf(` "\"%v"`, a)
		if got := names.Apply(text); got != want || names.Expand(got) != text {
			t.Errorf("got %s, which expands to %s; want %s", got, names.Expand(got), want)
		}
	}
	names.Add(a, b)
	check("[id0001 id0002]")
	names.Set(a, "home")
	names.Suggest(a, "other")
	check("[home id0002]")
	if text := "x.home *home $$home `home` homes"; names.Expand(text) != text {
		t.Errorf("%s became %s", text, names.Expand(text))
	}
	names.Set(b, "home")
	check("[id0001 home]")
	names.Release("home")
	names.Release("id0001")
	check("[id000001 id0002]")
}

func TestIdentifier(t *testing.T) {
	for text, want := range map[string]string{
		"more milk": "moreMilk", "bob's": "bobs", "new": "newID", "go": "goID", "7 up": "id7Up", "": "id", "дом": "дом",
		"\x1b[2J": "id2J",
	} {
		if got := Identifier(text); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
}
