package bench

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"time"

	"github.com/ramaworkshop/ramaworkshop/program"
	"github.com/ramaworkshop/ramaworkshop/tui"
	"github.com/ramaworkshop/ramaworkshop/workshop"
)

// liveExercise is the whole to-do app but for its last handler, and liveLesson has a sample with a module.
const liveExercise, liveLesson = "delete-todo", "hops"

// livePanes measures how long a learner waits at the prompt. Its times end when the UI has composed a frame; the
// terminal shows that frame up to 33 ms later.
func livePanes(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "live", Unit: "ms", AtMost: 50, Peer: "the 10th input",
		What: "median time from enter to the first changed frame at the 1,000th input, on the to-do app at 120×36",
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer os.RemoveAll(dir)
	folder, err := workshop.Open(dir)
	if err != nil {
		return f, err
	}
	g := program.NewGrader()
	defer g.Close()
	s := startLiveScreen(ctx, func(ctx context.Context, o tui.Options) error {
		o.Folder, o.Grader = folder, g
		return tui.Run(ctx, o)
	})
	defer func() { err = s.close() }()
	within := func(what string, took []float64, limit float64) {
		f.note("%s %.0f ms", what, median(took))
		if median(took) > limit {
			f.miss("%s takes longer than %.0f ms", what, limit)
		}
	}
	s.await("exercises passed")
	s.press("/"+liveExercise+"\r\r", "1 Exercise")
	saves := &liveSaves{screen: s, folder: folder}
	closed := saves.measure("")
	s.press("8", "simulated")
	inputs := s.appendUsers(1, 10)
	within("save to verdict with 10 inputs", saves.measure(""), 1.1*median(closed))
	f.note("with the prompt closed %.0f ms", median(closed))
	inputs = append(inputs, s.appendUsers(11, 100)...)
	within("save to 100 replayed inputs", saves.measure("100 inputs replayed"), 1000)
	inputs = append(inputs, s.appendUsers(101, 1005)...)
	f.PeerValue, f.Value = median(inputs[4:15]), median(inputs[994:])
	within("preview with 10,000 entries", s.previews(), 50)
	within("an action in both views of the app", s.appActions(11), 100)
	s.press("reset\r", "Removed ")
	s.appActions(248)
	within("save to 500 replayed actions of the App pane", saves.measure("500 inputs replayed"), 1000)
	within("opening a failed check", saves.openFailure(), 500)
	s.press(escapeKey+escapeKey, "exercises passed")
	within("first frame of a sample", s.samples(), 300)
	return f, nil
}

// appendUsers enters the inputs with the numbers first to last, and returns the time that each took.
func (s *liveScreen) appendUsers(first, last int) (took []float64) {
	for n := first; n <= last; n++ {
		s.paste(fmt.Sprintf(`append CreateUser{NewUUID(), "user%d", "Name%[1]d"}`, n))
		// The first frame describes the record and its partitioner, and the last one shows its entry.
		took = append(took, s.press("\r", fmt.Sprintf(`"Name%d"}  (`, n), fmt.Sprintf(`["user%d"]`, n)))
	}
	return took
}

// previews fills $$profiles to 10,000 entries, and times a key that completes a lookup, and one that completes a scan.
// It returns the slower of each pair.
func (s *liveScreen) previews() (took []float64) {
	s.paste(`for i := range 9000 { c.Depot("TodoAppModule", "*userDepot").Append(ctx, ` +
		`CreateUser{NewUUID(), fmt.Sprint("more", i), "More"}) } //filled`)
	s.press("\r", "only the final state")
	for n := 901; n < 912; n++ {
		s.paste(fmt.Sprintf(`select Key("user%d", "nam`, n))
		lookup := s.press("e", fmt.Sprintf(`→ "Name%d"`, n))
		s.press("\x03", "")
		s.paste(`select $$profiles MapVals, Key("name") --pkey=`)
		took = append(took, max(lookup, s.press("1", `→ "More", "More"`)))
		s.press("\x03", "")
	}
	return took
}

// appActions shares a list in the App pane, which takes four actions. It then adds and ticks some items, and returns
// the times from enter until both users see a new one.
func (s *liveScreen) appActions(items int) (took []float64) {
	const up, down, right = "\x1b[A", "\x1b[B", "\x1b[C"
	s.press(escapeKey+"A", "+ sign up")
	s.press(right+"g\r\r", "▸ Bob")
	s.press(right+"g\r\r", "▸ Alice")
	s.press(down+"\rHome\r", "+ item")
	s.press(up+up+"\r\r", "Home  alice, bob")
	s.press(down, "▸   + item")
	for n := range items {
		item := fmt.Sprintf("item%03d", n)
		s.press("\r"+item, "new item: "+item)
		const columnWidth, visibleItems = 28, 11
		shown := "[ ] " + item
		if items <= visibleItems { // the other user's side does not scroll
			shown = fmt.Sprintf("%-*s%[2]s", columnWidth, shown)
		}
		took = append(took, s.press("\r", shown))
		s.press(up+" ", "[x] "+item)
		s.press(down, "▸   + item")
	}
	s.press("8", "▸8 Prompt")
	return took
}

func (s *liveScreen) samples() (took []float64) {
	s.press("/lesson:"+liveLesson+"\r\r", "lesson ·")
	for range 7 {
		took = append(took, s.press("x", "simulated"))
		s.press(escapeKey, "Press enter")
	}
	return took
}

// liveSaves saves new versions of the solution.
type liveSaves struct {
	screen *liveScreen
	folder *workshop.Folder
	count  int
}

// measure returns the times from several saves until the screen shows want, or the verdict if want is "".
func (l *liveSaves) measure(want string) (took []float64) {
	s, e := l.screen, l.folder.Catalog.Find(liveExercise)
	for range 5 {
		s.press("\x0c", "")     // clears the prompt
		time.Sleep(time.Second) // as a learner would; the cost report of the previous save finishes meanwhile
		l.count++
		start := time.Now()
		if err := os.WriteFile(l.folder.File(e), fmt.Appendf(nil, "%s\n// %d\n", e.Solution, l.count), 0o644); err != nil {
			s.fail(err)
		}
		s.await("◌")
		s.await(cmp.Or(want, passedHeader))
		took = append(took, millis(start))
		s.await(passedHeader)
	}
	return took
}

// openFailure saves a wrong answer, and returns the times from the key 8 until its failed check has been reproduced.
func (l *liveSaves) openFailure() (took []float64) {
	s, e := l.screen, l.folder.Catalog.Find(liveExercise)
	s.press("reset\r", "Removed ")
	if err := os.WriteFile(l.folder.File(e), e.Wrong()[0].Text, 0o644); err != nil {
		s.fail(err)
	}
	s.await("not yet · ")
	for range 5 {
		s.press("\x0c"+escapeKey+"2", "try it")
		took = append(took, s.press("8", "These inputs reproduce"))
	}
	return took
}

// passedHeader is the end of the screen's first line after a pass.
const passedHeader = "✓ passed \n"
