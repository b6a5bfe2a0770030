package tui

import (
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestAppPane brings ShareList to life, with only the twelve keys.
func TestAppPane(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	const id = "share-list"
	for _, size := range [][2]int{{80, 24}, {120, 36}} {
		d := startLive(t, size[0], size[1]).open("exercise:" + id).sees("A app")
		d.press(strings.Repeat("\t", 7)).sees("▸ + sign up", "task 3")
		d.press("right", "enter", "quit", "esc", "enter", "enter").sees("▸ Bob")
		d.press("left", "down", "enter", "Home 8", "enter").sees("Home 8  alice", "╰")
		d.press("up", "up", "enter").sees("▸share with bob").press("enter").sees("append *userDepot ShareList", "still empty")
		d.save(id, string(d.exercise(id).Solution)).sees("▸ Home 8  alice, bob", "   Home 8  alice, bob").misses("still empty")
		d.press("8", "undo", "enter").misses("alice, bob").press("esc").sees("▸ Home 8  alice")
		d.press("tab", "tab").sees("▸2 Verdict").misses("Home 8").press("q").wait()
	}
}

func TestAppTabStaysBesideTheCluster(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	start(t, 70, 24, func(o *Options) { o.Cluster = newFakeCluster() }).open("exercise:sign-up").sees("7 Cluster", "A App")
}

func TestRecipeStaysVisible(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for id, input := range map[string]string{"hops": `"k2": "b"}`, "two-places": `CreateList{"party", "bob"}`} {
		d := startLive(t, 80, 24).sees("ramaworkshop").press("/").sees("find:").press("lesson:" + id)
		d.sees("find: lesson:"+id).press("enter", "enter").sees("lesson ·")
		d.press("8", "reset", "enter").sees("Removed", "for the prompt", input)
		d.misses("pgup for more").press("help", "enter").sees("pgup for more").press("esc").sees("Try it")
	}
}

func TestPlainApp(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	f, env := newFolder(t)
	got := typing(t, func(in io.Reader, out io.Writer) error {
		return Run(t.Context(), Options{
			Folder: f, Grader: &fakeGrader{}, Env: env, Plain: true, In: in, Out: out, Console: realConsoles(),
		})
	}, "app", "open remove-list", "prompt", `append CreateList{home, "alice", "A → B"}`,
		`append AddTodo{home, milk, "2 × milk"}`, "exit", "app", "quit")
	for _, want := range []string{
		"Only the exercises of the to-do app", "  A → B  alice (home)\n    [ ] 2 × milk (milk)\n",
		"bob sees:\n  + sign up\n  + list\nThe RemoveList handler is still empty",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("%q is not in\n%s", want, got)
		}
	}
}
