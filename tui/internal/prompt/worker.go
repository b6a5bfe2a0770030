package prompt

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// News is what has happened in a pane's background goroutine.
type News struct {
	// State is the new state of the run, or nil.
	State *live.State
	// Word and Address are those of the latest live.Outcome that had a word.
	Word, Address string

	hint    *live.Hint
	history []string
}

// A job uses the console. Its label is shown while it runs; a job without one changes no state.
type job struct {
	label   string
	isInput bool
	do      func(ctx context.Context, c Console) error
}

// command is a running command of a real cluster.
type command struct {
	text   string
	cancel context.CancelFunc
}

// worker runs jobs one at a time, so that typing never waits for the console.
type worker struct {
	o          Options
	ctx        context.Context
	cancel     context.CancelFunc
	transcript *transcript
	// wake signals a new job to Serve, and finished the end of one to Await.
	wake, finished chan struct{}
	commandsDone   sync.WaitGroup
	historyFailed  sync.Once

	mu       sync.Mutex
	queue    []job
	request  Request // of the running input, if any; only the goroutine of Serve changes it
	running  string  // the label of the running job
	stop     context.CancelFunc
	commands []*command
	printing *command // the command that last added to the transcript
	news     News
	// hintText is the text being typed. needsHint is set until its hint is computed, so that fast typing skips texts.
	hintText  string
	needsHint bool
	// hasHint is set if the pane may be showing a hint. Otherwise an empty hint is no news, and causes no frame.
	hasHint   bool
	lastInput string
}

// While a job is printing, the screen is redrawn at most once per redrawInterval.
const redrawInterval = 50 * time.Millisecond

func newWorker(ctx context.Context, o Options) *worker {
	w := &worker{
		o: o, transcript: newTranscript(), running: "starting",
		wake: make(chan struct{}, 1), finished: make(chan struct{}, 1),
	}
	w.ctx, w.cancel = context.WithCancel(ctx)
	w.stop = w.cancel // code that never finishes loading leaves nothing to return to
	return w
}

func signal(c chan struct{}) {
	select {
	case c <- struct{}{}:
	default:
	}
}

func (w *worker) locked(f func()) {
	w.mu.Lock()
	defer w.mu.Unlock()
	f()
}

// Close ends the prompt and its commands.
func (w *worker) Close() { w.locked(w.cancel) }

// Exited reports whether the prompt has ended.
func (w *worker) Exited() bool { return w.ctx.Err() != nil }

// Serve opens the console, and runs inputs until the prompt ends.
func (w *worker) Serve() {
	defer w.commandsDone.Wait()
	defer w.Close()
	history, err := w.o.History.Texts()
	if err != nil {
		w.note("Could not read the input history: " + err.Error())
	}
	w.locked(func() { w.news.history = history })
	c, err := w.o.Open(w.ctx, live.Options{Emit: w.print, Start: w.startCommand, Echo: true})
	if err == nil {
		defer c.Close()
		err = w.publish(c)
	}
	for err == nil {
		err = w.runNext(c)
	}
	w.locked(func() { w.running, w.stop, w.queue = "", nil, nil })
	if !w.Exited() {
		w.transcript.add(live.Output{Kind: live.Problem, Text: err.Error()})
	}
}

// runNext runs the next job, or waits for one.
func (w *worker) runNext(c Console) error {
	ctx, stop := context.WithCancel(w.ctx)
	defer stop()
	var next job
	w.locked(func() {
		if len(w.queue) > 0 {
			next, w.queue = w.queue[0], w.queue[1:]
		} else if w.needsHint {
			next, w.needsHint = w.hintJob(w.hintText), false
		}
		w.running, w.stop = next.label, stop
	})
	if next.do == nil {
		select {
		case <-w.wake:
		case <-c.Printed():
			c.Flush()
		case <-w.ctx.Done():
		}
		return w.ctx.Err()
	}
	if next.label == "" {
		return next.do(ctx, c)
	}
	w.transcript.notify()
	if err := next.do(ctx, c); err != nil {
		return err
	}
	return w.publish(c)
}

func (w *worker) publish(c Console) error {
	state, err := c.State()
	if err == nil {
		w.locked(func() { w.news.State, w.running, w.needsHint = &state, "", w.hintText != "" })
		signal(w.finished)
	}
	return err
}

// Await waits until there is something new to draw, or the prompt has ended.
func (w *worker) Await() {
	var redraw <-chan time.Time
	for changed := w.transcript.changed; ; {
		select {
		case <-changed:
			changed, redraw = nil, time.After(redrawInterval)
			continue
		case <-redraw:
		case <-w.finished:
		case <-w.ctx.Done():
		}
		return
	}
}

func (w *worker) takeNews() (news News) {
	w.locked(func() { news, w.news = w.news, News{} })
	return news
}

func (w *worker) add(j job) {
	w.locked(func() { w.queue = append(w.queue, j) })
	signal(w.wake)
}

func (w *worker) note(text string) { w.transcript.add(live.Output{Kind: live.Note, Text: text}) }

// Reload makes the console read its files again.
func (w *worker) Reload() {
	w.add(job{label: "replaying", do: func(ctx context.Context, c Console) error {
		w.transcript.mark()
		return c.Reload(ctx)
	}})
}

// SetSample interrupts any running code, and runs an edited version of the console's sample.
func (w *worker) SetSample(s *lessons.Sample) {
	w.StopRunning()
	w.add(job{label: "running", do: func(ctx context.Context, c Console) error {
		w.transcript.clear()
		return c.SetSample(ctx, s)
	}})
}

// AcceptNames passes names to the console, before the next input.
func (w *worker) AcceptNames(names *idnames.Table) {
	w.add(job{do: func(_ context.Context, c Console) error {
		c.AcceptNames(names)
		return nil
	}})
}

// Offer passes the failure that record returns to the console.
func (w *worker) Offer(record func(context.Context) (*live.Failure, error)) {
	w.add(job{label: "loading", isInput: true, do: func(ctx context.Context, c Console) error {
		w.transcript.mark()
		f, err := record(ctx)
		if err != nil {
			w.transcript.add(live.Output{Kind: live.Problem, Text: err.Error()})
			return nil
		}
		return c.Offer(ctx, f)
	}})
}

// remember adds an input to the stored history.
func (w *worker) remember(text string) {
	var repeated bool
	w.locked(func() { repeated, w.lastInput = text == w.lastInput, text })
	if repeated {
		return
	}
	if err := w.o.History.Add(text); err != nil {
		w.historyFailed.Do(func() { w.note("Could not save the input history: " + err.Error()) })
	}
}

// Enter queues text as if the user had entered it.
func (w *worker) Enter(text string) {
	w.addInput(func(ctx context.Context, c Console) (live.Outcome, error) {
		w.remember(strings.TrimSpace(text))
		w.transcript.startTyping()
		return c.Enter(ctx, text)
	})
}

func (w *worker) addInput(run func(context.Context, Console) (live.Outcome, error)) {
	w.add(job{label: "running", isInput: true, do: func(ctx context.Context, c Console) error {
		outcome, err := run(ctx, c)
		if outcome.Word != "" {
			w.locked(func() { w.news.Word, w.news.Address = outcome.Word, outcome.Address })
		}
		return err
	}})
}

// startCommand runs a command of a real cluster beside any others that are not of its sequence.
func (w *worker) startCommand(j *live.Job) {
	ctx, cancel := context.WithCancel(w.ctx)
	request := w.request
	running := &command{cmp.Or(request.Echo, j.Text), cancel}
	w.locked(func() { w.commands, w.printing = append(w.commands, running), running })
	holds := j.Holds()
	w.commandsDone.Go(request.Sequence.add(ctx, func() {
		defer cancel()
		j.Run(ctx, func(o live.Output) {
			request.observe(o)
			w.printFor(running, o)
		})
		if holds {
			w.addInput(func(ctx context.Context, c Console) (live.Outcome, error) { return c.Resume(ctx, j) })
		}
		w.locked(func() { w.commands = slices.DeleteFunc(w.commands, func(c *command) bool { return c == running }) })
		signal(w.finished)
	}))
}

// print adds the output of the console.
func (w *worker) print(o live.Output) {
	var request Request
	w.locked(func() { w.printing, request = nil, w.request })
	request.observe(o)
	item := &transcriptItem{Output: o}
	if o.Kind == live.Input && strings.HasSuffix(request.Text, o.Text) {
		item.echo = request.Echo
	}
	w.transcript.addItem(item)
}

// printFor adds the output of a command, and names the command if another one has printed in between.
func (w *worker) printFor(c *command, o live.Output) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.printing != c {
		w.printing = c
		w.note("From " + c.text + ":")
	}
	w.transcript.add(o)
}

// StopRunning stops the running job and drops the queued inputs, and reports whether there were any.
func (w *worker) StopRunning() (dropped bool) {
	w.locked(func() {
		queued := len(w.queue)
		w.queue = slices.DeleteFunc(w.queue, func(j job) bool { return j.isInput })
		dropped = len(w.queue) < queued
	})
	return w.interruptJob() || dropped
}

// interruptJob stops the running job, and reports whether there is one.
func (w *worker) interruptJob() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.running != "" && w.stop != nil {
		w.stop()
	}
	return w.running != ""
}

// interruptCommand stops the newest command, and reports whether there is one.
func (w *worker) interruptCommand() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	if n := len(w.commands); n > 0 {
		w.commands[n-1].cancel()
	}
	return len(w.commands) > 0
}

// MayBeRunning reports whether a command of a real cluster is running, or any input has yet to start its command.
func (w *worker) MayBeRunning(text string) bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	pending := w.running != "" || slices.ContainsFunc(w.queue, func(j job) bool { return j.isInput })
	started := slices.ContainsFunc(w.commands, func(c *command) bool { return c.text == text })
	return !w.Exited() && (pending || started)
}

// activity describes what is running, in a line each.
func (w *worker) activity() (lines []string) {
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, c := range w.commands {
		lines = append(lines, c.text)
	}
	if line := w.running; line != "" {
		line += " · ctrl+c to interrupt"
		if slices.ContainsFunc(w.queue, func(j job) bool { return j.isInput }) {
			line += " · your next input is waiting"
		}
		lines = append(lines, line)
	}
	return lines
}

func (w *worker) requestHint(text string, shown live.Hint) {
	w.locked(func() {
		if text != w.hintText {
			w.hintText, w.needsHint, w.news.hint = text, text != "", nil
			w.hasHint = shown != live.Hint{}
		}
	})
	signal(w.wake)
}

func (w *worker) hintJob(text string) job {
	return job{do: func(ctx context.Context, c Console) error {
		hint := c.Hint(ctx, text)
		w.locked(func() {
			if text == w.hintText && (w.hasHint || hint != live.Hint{}) {
				w.news.hint, w.hasHint = &hint, true
				signal(w.finished)
			}
		})
		return nil
	}}
}

// complete waits for the completions. There are none if the prompt has ended.
func (w *worker) complete(text string, cursor int) (int, []live.Completion) {
	answer := make(chan Offer, 1)
	w.add(job{do: func(ctx context.Context, c Console) error {
		from, list := c.Complete(ctx, text, cursor)
		answer <- Offer{from: from, list: list}
		return nil
	}})
	select {
	case o := <-answer:
		return o.from, o.list
	case <-w.ctx.Done():
		return cursor, nil
	}
}

// Use calls read between two inputs, and waits for it. It returns false if the prompt ends first.
func (w *worker) Use(read func(context.Context, Console)) bool {
	done := make(chan struct{})
	w.add(job{do: func(ctx context.Context, c Console) error {
		read(ctx, c)
		close(done)
		return nil
	}})
	select {
	case <-done:
		return true
	case <-w.ctx.Done():
		return false
	}
}
