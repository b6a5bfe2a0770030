package app

import (
	"slices"
	"strings"
	"testing"

	"github.com/charmbracelet/x/ansi"

	"github.com/ramaworkshop/ramaworkshop/tui/internal/prompt"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// answer confirms a text in the open field.
func (l *learner) answer(text string) *prompt.Request {
	l.Text = prompt.NewField(text)
	return l.Enter()
}

func TestAddedFields(t *testing.T) {
	l := open(t, solution(t, "remove-list",
		"AddTodo struct {", "level int8\nAddTodo struct {\nPriority level; Tags []string; hidden int; Note string",
		"DeleteTodo struct{", "DeleteTodo struct{ Sure bool; Cost float32;",
		"Completed bool", "Completed bool; Priority level; Note string",
		"content string)", "content string, p level, note string)",
		"Content: content}", "Content: content, Priority: p, Note: note}",
		`"*content")`, `"*content", "*priority", "*note")`))
	l.signUp().act(alice, "+ list", "", "Home").act(alice, "+ item", "", "milk")
	if r := l.answer("128"); r != nil {
		t.Fatalf("a value that is out of range was sent: %s", r.Text)
	}
	var got []string
	for _, line := range l.Render(100, 30, runview.New(runview.Live), true)[3:8] {
		got = append(got, strings.Trim(ansi.Strip(line), "▸▏ "))
	}
	want := []string{"+ item", "new item: milk", "Priority: 128", "! This must be between -128 and 127.", "+ list"}
	if !slices.Equal(got, want) {
		t.Errorf("got the lines %q, want %q", got, want)
	}
	l.answer("010")
	l.send(l.answer(`", X: 1}`)).sees(`milk priority: 10 note: "\", X: 1}"`)

	l.act(alice, "milk", "delete", "true").Cancel()
	r := l.act(alice, "milk", "delete", "false").answer("1e21")
	if want := "Sure: false, Cost: 1e+21}"; !strings.HasSuffix(r.Text, want) {
		t.Errorf("got %s, want the suffix %s", r.Text, want)
	}
	if screen := l.send(r).screen(); strings.Contains(screen, "milk") {
		t.Errorf("the item was not deleted: %s\n%s", screen, &l.out)
	}
}

func TestValuesThatDoNotFit(t *testing.T) {
	for goType, texts := range map[string][]string{
		"int":     {"", "high", "1.5", "1+1", "9223372036854775808"},
		"uint":    {"-1"},
		"byte":    {"256"},
		"uint64":  {"9223372036854775808"},
		"float32": {"1e39"},
		"float64": {"NaN", "-Inf", "1e999", "1,5"},
		"bool":    {"", "maybe", "2"},
	} {
		for _, text := range texts {
			if v, err := parsers[goType](text); err == nil {
				t.Errorf("%s accepts %q as %v", goType, text, v)
			}
		}
	}
}
