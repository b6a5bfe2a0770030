package tui

import (
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/pane"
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
		d.press("enter", "left", "enter", "enter").sees("! User already exists")
		d.press("left", "down", "enter").sees("! alice must sign up")
		d.press("up", "enter", " ", "enter").sees("cannot be blank").press("esc", "enter", "enter").sees("▸ Alice")
		d.press("down", "enter", "Home 8", "enter").sees("Home 8  alice", "╰")
		d.press("up", "up", "enter").sees("▸share with bob").press("enter").sees("append ShareList{", "still empty")
		d.save(id, string(d.exercise(id).Solution)).sees("▸ Home 8  alice, bob", "   Home 8  alice, bob").misses("still empty")
		d.press("8", "undo", "enter").misses("alice, bob").press("esc").sees("▸ Home 8  alice")
		d.press("tab", "tab").sees("▸2 Verdict").misses("Home 8").press("q").wait()
	}
}

func TestAppSpaceAndClicks(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	for _, c := range []struct{ w, h, boxX int }{{80, 24, 6}, {120, 36, 7}} {
		click := func(x int) string { return fmt.Sprintf("\x1b[<0;%d;6M\x1b[<0;%[1]d;6m", x) } // on Alice's first item
		d := startLive(t, c.w, c.h).open("exercise:remove-list").press("A").sees("+ load")
		d.press("down", "down", "enter").sees("[ ] eggs").press("g").sees("▸ Alice")
		d.press(click(c.boxX-1)).sees("▸   [ ] eggs").press("space").sees("▸   [x] eggs", `"completed", true}`)
		d.press("8").sees("append *listDepot EditTodo{ListID: ").press(click(c.boxX)).sees("▸   [ ] eggs")
		d.press(click(c.boxX + 3)).sees("▸complete")
	}
}

func TestAppPaneHeight(t *testing.T) {
	a := arrangement{panes: []pane.Pane{{ID: pane.App, Beside: pane.Task}}, focus: pane.App, tiling: clusterExerciseTiling}
	for _, size := range [][2]int{{80, 24}, {120, 24}, {120, 36}, {200, 50}} {
		for a.promptRows = minAppPromptRows; a.promptRows <= 6; a.promptRows++ {
			if got := layout(size[0], size[1], a).panes[0].inner().h; got < 12 {
				t.Errorf("at %v with a prompt of %d rows, the pane has %d rows, want at least 12", size, a.promptRows, got)
			}
		}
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
		d.press("G").sees(pauseNote).press("enter").misses(pauseNote)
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
