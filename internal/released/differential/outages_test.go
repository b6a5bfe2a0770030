//go:build unix && medium

package differential

import (
	"bufio"
	"errors"
	"fmt"
	"strings"
	"syscall"
	"testing"
)

// An outage makes the module unavailable between begin and end.
type outage struct {
	name       string
	begin, end func(n *node)
}

var outages = []outage{
	{"crash", func(n *node) {
		n.signal(syscall.SIGSTOP) // delays the restart
		n.mustSignalWorkers(syscall.SIGKILL)
	}, func(n *node) { n.signal(syscall.SIGCONT) }},
	{"pause", func(n *node) { n.mustSignalWorkers(syscall.SIGSTOP) }, func(n *node) { n.signalWorkers(syscall.SIGCONT) }},
	{"restart", (*node).stop, (*node).start},
}

func (n *node) mustSignalWorkers(s syscall.Signal) {
	if n.signalWorkers(s) == 0 {
		n.t.Fatalf("the node of %s has no worker", n.v.name)
	}
}

// outageProbes generates n clients for each outage. It returns their code for the driver, and the family.
func outageProbes(g generator, n int) (goProbes, family) {
	probes := map[string]string{}
	for _, o := range outages {
		for i := range n {
			method := pick(g, "Append", "Append", "AppendAtLeastOnce", "Wait", "SelectOne", "Invoke", "Read")
			levels := []string{"AppendAck", "FullAck"}
			if o.name == "pause" { // without an ack, a record can be lost with the connection
				levels = append(levels, "NoAck")
			}
			request := pick(g, "f(p.ctx)", "c.within(0, f)", "c.within(0, f)", "c.within(time.Second, f)")
			async := fmt.Sprintf("c.appendAsync(%d, %s, %q, func(f func(context.Context)) { %s })",
				pick(g, 1, 3, 200), pick(g, levels...), pick(g, "never", "during", "after"), request)
			call := pick(g, async, async, fmt.Sprintf("c.patient(%q)", method),
				fmt.Sprintf("c.impatient(%q, %d*time.Millisecond)", method, pick(g, 20, 300)))
			id := fmt.Sprint(o.name, i)
			probes[id] = fmt.Sprintf("func %s(p *probe) {\nc := p.open(%t)\ndefer c.close()\n%s\n}\n", id, !g.oneIn(3), call)
		}
	}
	return goProbes{"calls", probes}, family{"outages", probes, func(t *testing.T, v *version) results {
		n := startNode(t, v)
		defer n.stop()
		mustRun(t, n.cli("deploy", "--action", "launch", "--source", "log", "--tasks", "2"))
		var printed strings.Builder
		for _, o := range outages {
			printed.WriteString(n.callDuring(o))
		}
		return parseResults(printed.String())
	}}
}

// callDuring runs the probes of an outage, and returns their output. testdata/driver/calls.go describes the protocol.
func (n *node) callDuring(o outage) string {
	driver := command(n.t, n.dir, n.v.driver, "calls", o.name)
	driver.Env = n.cli().Env
	var printed, stderr strings.Builder
	driver.Stderr = &stderr
	stdin, inErr := driver.StdinPipe()
	stdout, outErr := driver.StdoutPipe()
	if err := errors.Join(inErr, outErr, driver.Start()); err != nil {
		n.t.Fatal(err)
	}
	steps := map[string]func(*node){"ready": o.begin, "called": o.end}
	for lines := bufio.NewScanner(stdout); lines.Scan(); {
		if step := steps[lines.Text()]; step != nil {
			step(n)
			fmt.Fprintln(stdin)
		}
		fmt.Fprintln(&printed, lines.Text())
	}
	if err := driver.Wait(); err != nil {
		n.t.Fatalf("the clients of %s failed during the %s: %v\n%s", n.v.name, o.name, err, &stderr)
	}
	return printed.String()
}
