package cliargs_test

import (
	"errors"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

func TestNames(t *testing.T) {
	names := []string{"*edits", "*words"}
	for name, want := range map[string]string{
		"*words": "", "*nothing": "", // unknown names pass too: the engine reports them later
		"words": "'*words'", "word": "'*words'", "notes.txt": "'*edits'", "": "'*edits'",
	} {
		checkError(t, name, cliargs.Depot(name, names), want)
	}
	checkError(t, "x", cliargs.Depot("x", nil), "'*x'")
	names = []string{"$$all", "$$counts"}
	for name, want := range map[string]string{
		"$$counts": "", "4711counts": "replaces $$ with its process ID unless you use single quotes, as in '$$counts'",
		"$counts": "'$$counts'", "counts": "'$$counts'", "4711": "'$$all'", "": "'$$all'",
	} {
		checkError(t, name, cliargs.PState(name, names), want)
	}
}

func TestRecord(t *testing.T) {
	source := func() (*bundle.Source, error) {
		return &bundle.Source{Files: []bundle.File{{Name: "a.go", Text: "package todo\n\ntype User struct{ Name string; Age int }"}}}, nil
	}
	for text, want := range map[string]string{
		`User{Name: "a", Age: 2}`: `User{name: "a", age: 2}`, `Set{1, "a"}`: `#{1 "a"}`, `L{User{}, ` + id + `}`: `[User{name: "", age: 0} ` + id + `]`,
	} {
		if v, err := cliargs.Value(text, source); err != nil || value.String(v) != want {
			t.Errorf("%s: got %s, %v, want %s", text, value.String(v), err, want)
		}
	}
	v, _ := cliargs.Value("User{}", source)
	if r, ok := v.(*value.Record); !ok || r.Type().Name != "todo.User" {
		t.Errorf("the type is that of another package: %v", v)
	}
	for text, want := range map[string]string{
		`User{Nme: "a"}`:        "unknown field Nme in struct literal of type User\n  User{Nme: \"a\"}\n       ^",
		`User{Name: a}`:         `as in 'User{Name: "a"}'`,
		`Usr{}`:                 "did you mean User?",
		`User{Name: "a"`:        "add the matching }\n  User{Name: \"a\"\n      ^",
		`ops.Inc(1)`:            "a dataflow expression cannot be used in a value",
		`Value(make(chan int))`: "a chan cannot be used as a value",
	} {
		_, err := cliargs.Value(text, source)
		checkError(t, text, err, want)
	}
	_, err := cliargs.Value("User{}", func() (*bundle.Source, error) { return nil, errors.New("no source") })
	checkError(t, "without a source", err, "no source")
}

func TestValue(t *testing.T) {
	for text, want := range map[string]string{
		"": `from a shell, write '""'`, "hello": `'"hello"'`, "it's": `'"it'\''s"'`, "{a: 1}": `'{"name": "Alice"}'`,
		"007": `'"007"'`, `{"a" 1}`: "after object name", `"a" "b"`: "unexpected data after",
		"99999999999999999999": "too large for a Long", "[1, 2]": "", "null": "", id: "",
		"\ufeff[1]": "", `exact:p.T{a: #{NaN}}`: "", "exact:[1, 2]": "at or before line 1, column 9",
	} {
		_, err := cliargs.Value(text, nil)
		checkError(t, text, err, want)
	}
}

// checkError checks that the message of err contains want. If want is empty, err must be nil.
func checkError(t *testing.T, typed string, err error, want string) {
	t.Helper()
	if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
		t.Errorf("%s: got %v, want ...%s", typed, err, want)
	}
}
