package tui

import (
	"context"
	"sync"
	"time"

	tea "charm.land/bubbletea/v2"
)

// jobs are the commands that are under way. The program does not wait for its commands when it
// ends; whoever started it has to, so that nothing writes to the folder any more.
type jobs struct {
	ctx context.Context

	mu     sync.Mutex
	closed bool
	wg     sync.WaitGroup
}

// do makes a command of something that may take long. It is told to stop through the context.
func (j *jobs) do(f func(ctx context.Context) tea.Msg) tea.Cmd {
	return func() tea.Msg {
		j.mu.Lock()
		if j.closed {
			j.mu.Unlock()
			return nil
		}
		j.wg.Add(1)
		j.mu.Unlock()
		defer j.wg.Done()
		return f(j.ctx)
	}
}

// wait lets no job begin any more and waits for those that have. Their context has to have ended.
func (j *jobs) wait() {
	j.mu.Lock()
	j.closed = true
	j.mu.Unlock()
	j.wg.Wait()
}

// applyMsg changes the state of a screen on the goroutine of the user interface. It may do nothing if the screen has
// changed since the work was started.
type applyMsg func() tea.Cmd

// background returns a command that does work that takes time or touches files. The work must not use the state of a
// screen; the function that it returns may. That function can be nil.
func (u *window) background(work func(ctx context.Context) applyMsg) tea.Cmd {
	return u.jobs.do(func(ctx context.Context) tea.Msg {
		if apply := work(ctx); apply != nil {
			return apply
		}
		return nil
	})
}

// after returns a command that applies a change after some time.
func (u *window) after(d time.Duration, apply applyMsg) tea.Cmd {
	return u.set.later(d, func(time.Time) tea.Msg { return apply })
}

// notify returns the change that shows a notice.
func (u *window) notify(text string) applyMsg {
	return func() tea.Cmd {
		u.notice = text
		return nil
	}
}
