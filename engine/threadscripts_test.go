package engine_test

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/cockroachdb/datadriven"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/runenv"
	"github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// The scripts in testdata/threads check how a module's threads handle messages, turn by turn. A
// thread is a pure state machine: it takes messages and a time, and returns a batch, messages and
// answers. The commands are:
//
//   - launch MODULE tasks=N threads=N: open the threads of a module from modules_test.go
//   - append to=TASK as=NAME: queue an append of the input; seq=N gives it an ID, as a retrying
//     client does
//   - turn thread=N: run the inbox and due timers, store the batch, and send; with crash=before or
//     crash=after, the thread restarts before or after the batch is stored
//   - preview of=TASK as=NAME: queue a preview of the module's first PState
//   - pass MILLIS: advance the time
//   - failing: list the failing records
//   - held: count the records that each thread holds in memory
//
// A turn prints its writes by task, then its messages, and then its answers.
func TestThreadScripts(t *testing.T) {
	files, err := filepath.Glob("testdata/threads/*.txt")
	if err != nil || len(files) == 0 {
		t.Fatal(files, err)
	}
	for _, f := range files {
		t.Run(strings.TrimSuffix(filepath.Base(f), ".txt"), func(t *testing.T) {
			s := &script{t: t, now: 1000}
			old := runenv.Set(runenv.Settings{Scheduler: func(uint64) sched.Scheduler { return s }, Seed: 1})
			c := rama.NewCluster()
			runenv.Set(old)
			defer c.Close()
			datadriven.RunTest(t, f, func(t *testing.T, d *datadriven.TestData) string {
				s.t, s.out = t, strings.Builder{}
				s.run(c, d)
				return cmp.Or(s.out.String(), "nothing\n")
			})
		})
	}
}

// script is a scheduler that lets a test script decide when each thread runs. It runs the module under test and any
// mirrored modules.
type script struct {
	t   *testing.T
	out strings.Builder
	now int64
	g   *scriptPool // the module launched last
}

// scriptPool is the sched.Pool of a test script. It holds a module's threads and their inboxes.
type scriptPool struct {
	// Pool is always nil. It is embedded so that scriptPool needs to implement only Send and Stop, the two methods that
	// the scripts call.
	sched.Pool

	s       *script
	env     *task.Env
	threads []*task.Thread
	inboxes [][]task.Message
	// quiet makes the pool handle messages automatically and print nothing. It is set when the script launches the next
	// module.
	quiet bool
}

func (s *script) printf(format string, args ...any) { fmt.Fprintf(&s.out, format+"\n", args...) }

func (s *script) run(c *rama.Cluster, d *datadriven.TestData) {
	number := func(key string) (n int) {
		d.MaybeScanArgs(s.t, key, &n)
		return n
	}
	switch d.Cmd {
	case "launch":
		if s.g != nil {
			s.g.quiet = true
		}
		m := rama.Module(d.CmdArgs[0].Key, modules[d.CmdArgs[0].Key])
		l := rama.Launch{Tasks: number("tasks"), Threads: number("threads")}
		if err := c.Launch(context.Background(), m, l); err != nil {
			d.Fatalf(s.t, "%v", err)
		}
	case "append":
		var name string
		d.ScanArgs(s.t, "as", &name)
		v, err := value.Parse(d.Input)
		if err != nil {
			d.Fatalf(s.t, "%v", err)
		}
		m := &task.Append{Task: number("to"), Value: v, Reply: namedReply{s, name}}
		if d.HasArg("seq") {
			m.ID = depot.AppendID{Client: 7, Seq: uint64(number("seq")), Floor: uint64(number("floor"))}
		}
		s.g.Send(m)
	case "preview":
		var name string
		d.ScanArgs(s.t, "as", &name)
		s.g.Send(&task.Preview{Task: number("of"), Most: 10, Room: 100, Reply: namedReply{s, name}})
	case "turn":
		var crash string
		d.MaybeScanArgs(s.t, "crash", &crash)
		s.g.turn(number("thread"), crash)
	case "pass":
		var n int64
		if _, err := fmt.Sscan(d.CmdArgs[0].Key, &n); err != nil {
			d.Fatalf(s.t, "%v", err)
		}
		s.now += n
	case "failing":
		for i := range s.g.env.Program.Tasks {
			s.g.Send(&task.Failing{Task: i, Reply: namedReply{s, fmt.Sprint("task ", i)}})
		}
		for i := range s.g.threads {
			s.g.turn(i, "")
		}
	case "held":
		for i, th := range s.g.threads {
			open, kept := th.Held()
			s.printf("thread %d: %d being processed, %d of mirrors", i, open, kept)
		}
	default:
		d.Fatalf(s.t, "there is no command %s", d.Cmd)
	}
}

// namedReply is a task.Reply that prints each answer, labeled with the request's name.
type namedReply struct {
	s    *script
	name string
}

// Answer implements task.Reply.
func (n namedReply) Answer(v any, err error) {
	var f *task.Failure
	if errors.As(err, &f) {
		err = errors.New(f.Text) // omit the source position
	}
	if err != nil {
		n.s.printf("answer %s: error: %v", n.name, err)
		return
	}
	switch v := v.(type) {
	case task.Acks:
		n.s.printf("answer %s: %v", n.name, v)
	case pstate.Preview:
		s := "nothing"
		for _, e := range v.Elems {
			s = value.String(e.Value)
		}
		n.s.printf("answer %s: %s", n.name, s)
	case []task.FailingRecord:
		for _, r := range v {
			n.s.printf("%s: offset %d failed %d times, again at %d: %s",
				n.name, r.Offset, r.Attempts, r.NextMillis, r.Why.Text)
		}
	}
}

// NowMillis implements sched.Scheduler.
func (s *script) NowMillis() int64 { return s.now }

func (*script) RealTime() bool      { return false }
func (*script) RunsCaller() bool    { return false }
func (*script) InjectedFault() bool { return false }

// Wait implements sched.Scheduler.
func (s *script) Wait(_ context.Context, f *task.Future) (any, error) {
	for {
		select {
		case <-f.Done():
			return f.Result()
		default:
			for i := range s.g.threads {
				s.g.turn(i, "")
			}
		}
	}
}

// Start implements sched.Scheduler.
func (s *script) Start(env *task.Env) (sched.Pool, error) {
	g := &scriptPool{s: s, env: env, inboxes: make([][]task.Message, env.Program.Threads)}
	env.Post = g.send
	env.Began = s.now
	for i := range env.Program.Threads {
		th, err := sched.OpenThread(env, i)
		if err != nil {
			return nil, err
		}
		g.threads = append(g.threads, th)
	}
	s.g = g
	return g, env.Opened()
}

// Send implements sched.Pool.
func (g *scriptPool) Send(m task.Message) {
	i := g.env.Program.ThreadOf(m.Dest())
	g.inboxes[i] = append(g.inboxes[i], m)
	if g.quiet {
		g.turn(i, "")
	}
}

// Stop implements sched.Pool.
func (g *scriptPool) Stop(error) (err error) {
	for _, th := range g.threads {
		b := th.Close()
		err = errors.Join(err, g.env.DB.Apply(b))
		b.Close()
	}
	return err
}

// turn runs one turn of thread i. If crash is "before", the thread restarts before the turn's writes are stored. If
// crash is "after", it restarts after they are stored.
func (g *scriptPool) turn(i int, crash string) {
	th, in := g.threads[i], g.inboxes[i]
	g.inboxes[i] = nil
	b := th.Run(g.s.now, in)
	if crash == "before" {
		g.restart(i, b)
		return
	}
	g.printBatch(b)
	err := g.env.DB.Apply(b)
	if crash == "after" {
		g.restart(i, b)
		return
	}
	for _, m := range th.Finish(err, func(r task.Reply, v any, err error) { r.Answer(v, err) }) {
		g.send(m)
	}
}

// restart restarts a crashed thread.
func (g *scriptPool) restart(i int, b *storage.Batch) {
	b.Close()
	g.env.Began = g.s.now
	th, err := sched.OpenThread(g.env, i)
	if err != nil {
		g.s.t.Fatal(err)
	}
	g.threads[i] = th
	g.s.printf("thread %d starts again", i)
}

func (g *scriptPool) printf(format string, args ...any) {
	if !g.quiet {
		g.s.printf(format, args...)
	}
}

// send prints a message and delivers it to its thread.
func (g *scriptPool) send(m task.Message) {
	switch m := m.(type) {
	case *task.Hop:
		g.printf("send to task %d: go on with the record of task %d", m.Task, m.Root.Task)
	case *task.Done:
		s := "an event is done"
		if m.Fail != nil {
			s = "an event failed: " + m.Fail.Text
		}
		g.printf("send to task %d: %s", m.Dest(), s)
	case *task.Page:
		g.printf("send to task %d: go on with an answer", m.Task)
	case *task.Async:
		g.printf("call a function for task %d", m.Dest())
		m.Complete(m.Run(context.Background()))
		return
	case *task.Away:
		g.printf("ask module %s for %s", m.Module, m.Object)
		m.Deliver(g.env, task.Sender.Send)
		return
	}
	g.Send(m)
}

// printBatch prints the writes of a batch.
func (g *scriptPool) printBatch(b *storage.Batch) {
	p := g.env.Program
	names := map[int]string{}
	for _, d := range p.Depots {
		if d.Mirror == nil {
			names[d.Object] = d.Name
		}
	}
	for _, s := range p.PStates {
		names[s.Object] = s.Name
	}
	for _, s := range p.Streams {
		names[s.Object] = s.Name
	}
	var lines []string
	b.Each(func(key, val []byte, ranged bool) {
		const head = 1 + 4 + 2 // the length of the key's prefix: key type (1 byte), module (4) and task (2)
		at := binary.BigEndian.Uint16(key[head-2:])
		name := names[int(binary.BigEndian.Uint16(key[head+1:]))]
		rest := key[head+3:]
		line := fmt.Sprintf("store on task %d: %s", at, name)
		switch storage.Space(key[head]) {
		case storage.SpaceDepot:
			v, _ := value.Decode(val[8:])
			line += fmt.Sprintf(" has %s at %d", value.String(v), binary.BigEndian.Uint64(rest))
		case storage.SpaceDepotInfo:
			verb := map[bool]string{true: "has", false: "deletes"}[val != nil]
			line += fmt.Sprintf(" %s the receipts from append %d on", verb, binary.BigEndian.Uint64(rest[8:]))
		case storage.SpaceProgress:
			line += fmt.Sprintf(" has processed what is before %d", binary.BigEndian.Uint64(val))
			for i := 8; i < len(val); i += 16 {
				line += fmt.Sprintf(", and %d up to %d", binary.BigEndian.Uint64(val[i:]), binary.BigEndian.Uint64(val[i+8:])-1)
			}
		case storage.SpaceRows:
			v, _ := value.Decode(val)
			line += " has " + value.String(v)
		}
		lines = append(lines, line)
	})
	slices.Sort(lines)
	for _, l := range lines {
		g.printf("%s", l)
	}
}
