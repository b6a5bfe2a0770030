package grade

import (
	"fmt"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/rama"
)

// A call is one execution of one of the learner's functions.
type call struct {
	Invocation
	caller *caller
	server *webServer
	// from is the length of the journal when the call began.
	from     int
	requests []*request
	// interrupt, if not nil, is called at each point. The request fails with its error.
	interrupt func(p point) error

	result any
	err    error
	slept  time.Duration
	// waited is the time for which a read had been repeated before this call.
	waited time.Duration
	// died is set if the scenario has ended the call, and fault if the function had to be stopped.
	died  bool
	fault *finding
}

// A point is a place at which a scenario can interrupt a call: before a request, or while an append is in flight.
type point struct {
	*request
	inFlight bool
}

// reach is called on the function's goroutine at each point.
func (c *call) reach(p point) error {
	if c.died || c.fault != nil { // a deferred function, or one that has recovered
		c.unwind()
	}
	if c.interrupt == nil {
		return nil
	}
	var err error
	c.caller.inCluster(func() { err = c.interrupt(p) })
	if c.died {
		c.unwind()
	}
	return err
}

// maxSleep ends a call that would sleep forever.
const maxSleep = 10 * time.Minute

// sleep lets simulated time pass. A held append stays held, because no sleep guarantees that a record is processed.
func (c *call) sleep(at string, d time.Duration) {
	if d > maxSleep-c.slept {
		c.abort("endless", at, "%s sleeps for more than %.0f minutes.", c.function.Name, maxSleep.Minutes())
	}
	c.slept += max(d, 0)
	c.caller.inCluster(func() { c.caller.t.Pass(max(d, 0)) })
}

// abort stops the learner's function with a finding.
func (c *call) abort(code, at, format string, args ...any) {
	if c.fault == nil {
		c.fault = &finding{code: code, at: at, text: fmt.Sprintf(format, args...)}
	}
	c.unwind()
}

func (c *call) unwind() { panic("the grader has ended the call") }

const (
	goroutineCode   = "goroutine"
	aboutGoroutines = "Rama allows that, but this grader must control the order of all requests. Make them one " +
		"after another, on the caller's goroutine."
)

// caller runs the learner's functions on one cluster.
type caller struct {
	*interceptor
	cluster *rama.Cluster
	servers webServers
	runs    int // counts the calls
}

func (t *T) newCaller() *caller {
	c := &caller{}
	c.cluster, c.interceptor = t.interceptedCluster()
	answer.caller = c
	return c
}

// prepare returns a call that has not begun.
func (cl *caller) prepare(in Invocation, server *webServer) *call {
	return &call{Invocation: in, caller: cl, server: server}
}

// run runs the learner's function until it returns, panics or dies.
func (c *call) run() {
	cl, t := c.caller, c.caller.t
	cl.runs++
	cl.servers.start(c.server)
	c.server.exchange()
	cl.running, c.from = c, t.journal.Len()
	defer func() {
		cl.running = nil
		c.server.exchange()
		if r := recover(); r != nil && !c.died && c.fault == nil {
			text, at := fmt.Sprint(r), ""
			if t.explain != nil {
				text, at, _ = t.explain(r)
			}
			text = c.function.Name + " ended in a panic: " + strings.TrimPrefix(text, "panic: ")
			c.fault = &finding{code: "panic", at: at, text: text}
		}
	}()
	c.result, c.err = c.onAnswer(t.ctx, cl.cluster)
}
