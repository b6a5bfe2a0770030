package bench

import (
	"context"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/charmbracelet/colorprofile"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/tui"
)

// liveScreen operates the terminal UI through a pipe. After the first error, its methods do nothing.
type liveScreen struct {
	ctx    context.Context
	fail   context.CancelCauseFunc
	keys   *io.PipeWriter
	done   chan struct{}
	frame  atomic.Pointer[string]
	framed chan struct{}
}

const escapeKey = "\x1b[27u"

func startLiveScreen(ctx context.Context, run func(context.Context, tui.Options) error) *liveScreen {
	in, keys := io.Pipe()
	s := &liveScreen{keys: keys, done: make(chan struct{}), framed: make(chan struct{}, 1)}
	s.ctx, s.fail = context.WithCancelCause(ctx)
	s.frame.Store(new(""))
	o := tui.Options{
		In: in, Out: io.Discard, Env: []string{"TERM=xterm-256color"},
		Width: 120, Height: 36, Profile: colorprofile.ANSI256,
		Console: tui.ConsoleOptions{
			Read: func(file string) ([]exercises.File, error) {
				text, err := os.ReadFile(file)
				return []exercises.File{{Name: "main.go", Text: text}}, err
			},
			Cluster: func(string) string { return "" },
		},
		OnFrame: func(text string) {
			s.frame.Store(&text)
			select {
			case s.framed <- struct{}{}:
			default:
			}
		},
	}
	go func() {
		defer close(s.done)
		defer in.Close()
		s.fail(run(s.ctx, o))
	}()
	return s
}

// close ends the UI, and returns the first error.
func (s *liveScreen) close() error {
	err := context.Cause(s.ctx)
	s.fail(nil)
	s.keys.Close()
	<-s.done
	return err
}

// press sends keys, and returns the milliseconds until a frame contains any of want.
func (s *liveScreen) press(keys string, want ...string) float64 {
	start := time.Now()
	if _, err := io.WriteString(s.keys, keys); err != nil {
		s.fail(err)
	}
	s.await(want...)
	return millis(start)
}

// paste inserts text at the prompt, and waits until the end of it is shown.
func (s *liveScreen) paste(text string) {
	s.press("\x1b[200~"+text+"\x1b[201~", text[strings.LastIndexByte(text, ' ')+1:])
}

func (s *liveScreen) await(want ...string) {
	shown := func(text string) bool { return strings.Contains(*s.frame.Load(), text) }
	timeout := time.After(2 * time.Minute)
	for !slices.ContainsFunc(want, shown) && s.ctx.Err() == nil {
		select {
		case <-s.framed:
		case <-s.ctx.Done():
		case <-timeout:
			s.fail(fmt.Errorf("the screen does not show %q:\n%s", want, *s.frame.Load()))
		}
	}
}
