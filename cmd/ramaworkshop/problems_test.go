//go:build unix

package main

import (
	"context"
	"encoding/json"
	"fmt"
	"html"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// metersSource is a healthy module. The tests plant faults by replacing its comments.
const metersSource = `package meters

import (
	"errors"
	"sync"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func reject(k string) error {
	if k[0] == '!' {
		return errors.New("bad <b>\x1b[2J" + k)
	}
	return nil
}

func hang(k string) {
	if k == "!hang" {
		time.Sleep(time.Hour)
	}
}

var tried sync.Map

func failOnce(k string) error {
	if _, again := tried.LoadOrStore(k, true); !again {
		return errors.New("try again")
	}
	return nil
}

func crashSoon(int) any {
	go func() { time.Sleep(4 * time.Second); panic("refresh failed") }()
	return nil
}

func convert(k string) (string, error) { return k, nil /*migration*/ }

var Meters = Module("Meters", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*in", HashBy("k"))
	/*setup*/
	s := topologies.Stream("ingest")
	s.DeclarePState("$$last", MapSchema(String, String /*schema*/))
	s.Source("*in", Keys("*k"), /*stream*/ LocalTransform("$$last", Key("*k"), TermVal("*k")))
	mb := topologies.Microbatch("totals")
	mb.DeclarePState("$$seen", MapSchema(String, String))
	mb.Source("*in", "%batch", Invoke("%batch").Out(Keys("*k")), /*microbatch*/
		LocalTransform("$$seen", Key("*k"), TermVal("*k")))
})
`

// meters is a cluster of three nodes that runs metersSource.
type meters struct {
	*learner
	source string
}

// startMeters launches the module with a worker on each node.
func startMeters(t *testing.T, flags ...string) meters {
	return startMetersWith(t, append([]string{"--tasks=4", "--threads=3", "--workers=3"}, flags...)...)
}

func startMetersWith(t *testing.T, flags ...string) meters {
	m := meters{newLearner(t), filepath.Join(t.TempDir(), "meters.go")}
	m.startCluster(3)
	m.write()
	m.launch(flags...)
	return m
}

func (m meters) launch(flags ...string) {
	m.expect("is running", append([]string{"deploy", "--action=launch", "--source", m.source}, flags...)...)
}

// write saves the source with some replacements, which are given as pairs.
func (m meters) write(replacements ...string) {
	if err := os.WriteFile(m.source, []byte(strings.NewReplacer(replacements...).Replace(metersSource)), 0o600); err != nil {
		m.Fatal(err)
	}
}

func (m meters) update(replacements ...string) {
	m.write(replacements...)
	m.expect("is running", "deploy", "--action=update", "--source", m.source)
}

// store appends a record for each key, without waiting for the topologies.
func (m meters) store(keys []string) {
	m.expect("", "append", "Meters", "*in", "--file", m.recordsFile(keys), "--ack=stored")
}

// recordsFile returns the name of a new file with a record for each key.
func (m meters) recordsFile(keys []string) string {
	var records []byte
	for _, k := range keys {
		records = fmt.Appendf(records, `{"k": %q}`+"\n", k)
	}
	file := filepath.Join(m.TempDir(), "records.jsonl")
	if err := os.WriteFile(file, records, 0o600); err != nil {
		m.Fatal(err)
	}
	return file
}

func (m meters) output(args ...string) string {
	out, _ := m.run(append(args, "--dir", m.dir)...) // the caller checks the output
	return out
}

func (m meters) status(module string) (s status.Module) {
	if out := m.output("status", module, "--json"); json.Unmarshal([]byte(out), &s) != nil {
		m.Fatalf("status prints %s", out)
	}
	return s
}

func (m meters) problems() []status.Problem { return m.status("Meters").Problems }

// gauges returns the lines of all nodes' metrics that count a problem.
func (m meters) gauges() (text string) {
	for i := range 3 {
		port := m.firstPort + 3*i + 2
		if r, err := http.Get(fmt.Sprintf("http://127.0.0.1:%d/metrics", port)); err == nil {
			body, _ := io.ReadAll(r.Body) // fails if the node has been killed
			r.Body.Close()
			text += strings.Join(regexp.MustCompile(`\w+_module_problems\{.*\} [1-9].*\n`).FindAllString(string(body), -1), "")
		}
	}
	return text
}

// logged returns the lines of all nodes' logs that contain text.
func (m meters) logged(text string) (lines []string) {
	for i := range 3 {
		log, err := os.ReadFile(filepath.Join(m.dir, ".cluster", fmt.Sprintf("node%d.log", i+1)))
		if err != nil {
			m.Fatal(err)
		}
		lines = append(lines, regexp.MustCompile(`.*`+text+`.*`).FindAllString(string(log), -1)...)
	}
	return lines
}

// views returns the first screen of each view that needs no terminal.
func (m meters) views() map[string]func() string {
	views := map[string]func() string{
		"status": func() string {
			top, _, _ := strings.Cut(m.output("status", "Meters"), "Instance ")
			return top
		},
		"modules":    func() string { return m.output("modules") },
		"plain mode": func() string { return m.output("inspect", "--plain") },
	}
	for _, path := range []string{"/", "/nodes", "/modules/Meters", "/modules/Meters/pstates/$$last"} {
		views[path] = func() string {
			top, _, _ := strings.Cut(m.get(path), "<h1")
			if strings.Contains(top, "<b>") {
				m.Errorf("%s does not escape an error: %s", path, top)
			}
			return html.UnescapeString(top)
		}
	}
	return views
}

// await waits until a view matches a pattern, or until it does not if the pattern starts with "!".
func (m meters) await(name string, view func() string, pattern string) {
	m.Helper()
	pattern, not := strings.CutPrefix(pattern, "!")
	var text string
	if !eventually(func() bool { text = view(); return regexp.MustCompile(pattern).MatchString(text) != not }) {
		m.Fatalf("%s: matches %q: %v, want %v:\n%s", name, pattern, not, !not, text)
	}
	if strings.Contains(text, "\x1b[2J") {
		m.Errorf("%s does not escape an error: %q", name, text)
	}
}

const anyProblem = `\d problem|Not checked|not be checked`

// A fault is a row of the table of faults.
type fault struct {
	name string
	kind status.Kind
	text string
	// broken and fixed are replacements in the source. keys are appended to the broken module.
	broken, fixed, keys []string
	remedy              int
	// plant and repair, if set, run after the update to broken, and instead of the remedy's command.
	plant  func()
	repair func(status.Problem)
}

// check plants a fault. Each view must report it, the printed remedy must repair it, and the reports must then clear.
func (m meters) check(f fault) {
	t := m.T
	t.Log(f.name)
	line := " module=Meters kind=" + string(f.kind)
	started, ended := len(m.logged(`problem started"`+line)), len(m.logged(`problem ended"`+line))
	if f.broken != nil {
		m.update(f.broken...)
	}
	if f.plant != nil {
		f.plant()
	}
	if f.keys != nil {
		m.store(f.keys)
	}
	views := m.views()
	inspector := openWindow(t, "ramaworkshop", "inspect", "--dir", m.dir)
	for name, view := range views {
		m.await(name, view, `(?s)(is \w+, with|has) \d problem.*`+regexp.QuoteMeta(f.text))
	}
	inspector.expect("", f.text)
	inspector.expect("3", "lead conductor", ", with ", f.text)
	m.await("/api/modules", func() string { return m.get("/api/modules") }, `"kind": ?"`+string(f.kind))
	m.await("the gauge", m.gauges, fmt.Sprintf(`\{kind=%q,module="Meters"\} 1`, f.kind))
	started = len(m.logged(`problem started"`+line)) - started

	var p status.Problem
	m.await("status --json", func() string {
		p = append(m.problems(), status.Problem{})[0]
		return string(p.Kind)
	}, string(f.kind))
	remedy := p.Remedies[f.remedy]
	if (remedy.Discards != "") != (f.remedy > 0) || started < 1 || started > 3 {
		t.Errorf("%s was logged %d times by 3 nodes, and has the remedies %v", f.name, started, p.Remedies)
	}
	m.write(f.fixed...)
	if at := slices.Index(remedy.Command, "PATH"); at >= 0 {
		remedy.Command[at] = m.source
	}
	if f.repair != nil {
		f.repair(p)
	} else {
		m.expect("", remedy.Command[1:]...)
	}

	for name, view := range views {
		m.await(name, view, "!"+anyProblem)
	}
	inspector.expect("", "Meters is running", "!problem")
	inspector.expect("1", "sampled at", "!problem")
	inspector.press("q")
	m.await("the gauge", m.gauges, "^$")
	if n := len(m.logged(`problem ended"`+line)) - ended; n < started {
		t.Errorf("%s started on %d nodes, but ended on %d", f.name, started, n)
	}
}

var rejects = []string{"/*stream*/", `Call(reject, "*k"),`}

// TestProblemsInEveryView runs the table of faults on real nodes. Faults that need another cluster are in
// problemcauses_test.go.
func TestProblemsInEveryView(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	m := startMeters(t)
	migrates := []string{"String /*schema*/", `Migrated(String, "m", convert)`}
	for _, f := range []fault{
		{
			name: "poison record in a stream", kind: status.RecordsFailing, text: "1 record is failing in ingest",
			broken: rejects, keys: []string{"!poison"}, remedy: 1,
		},
		{
			name: "bad update", kind: status.RecordsFailing, text: "4 records are failing in ingest. The module was updated",
			broken: rejects, keys: []string{"!a", "!b", "!c", "!d"},
		},
		{
			name: "poison record in a microbatch", kind: status.MicrobatchFailing, text: "Topology totals is blocked after",
			broken: []string{"/*microbatch*/", `Call(reject, "*k"),`}, keys: []string{"!e"},
		},
		{
			name: "hanging function", kind: status.ThreadBlocked, text: "1 task thread is blocked by",
			broken: []string{"/*microbatch*/", `Call(hang, "*k"),`}, keys: []string{"!hang"},
		},
		{
			name: "stopped migration", kind: status.MigrationStopped, text: "The migration of $$last has stopped",
			broken: append([]string{"nil /*migration*/", "reject(k)"}, migrates...), fixed: migrates,
		},
		{
			name: "dead node", kind: status.WorkerUnavailable, text: "on node3 is lost",
			plant: func() { m.expect("Killed", "cluster", "kill", "node3") },
			repair: func(p status.Problem) {
				matchesAll(t, p.Remedies[0].Text, "^Start or reconnect node node3")
				m.expect("", "cluster", "start", "node3")
			},
		},
	} {
		m.check(f)
	}
	for _, k := range []string{"!a", "!b", "!c", "!d", "!e", "!hang"} {
		for _, pstate := range []string{"$$last", "$$seen"} {
			m.awaitOutput(k, "select", "Meters", pstate, fmt.Sprintf("Key(%q)", k))
		}
	}
	if lines := m.logged("\x1b"); len(lines) > 0 {
		t.Errorf("the log does not escape an error: %q", lines)
	}
}

// TestProblemsMentionOnlyAnEarlierUpdate has records that fail after one update, and still fail after the next.
func TestProblemsMentionOnlyAnEarlierUpdate(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	m := startMeters(t)
	broken := append([]string{"/*microbatch*/", `Call(reject, "*k"),`}, rejects...)
	problems := m.views()["status"]
	m.update(broken...)
	m.store([]string{"!a"})
	m.await("after a bad update", problems, `(?s)(The module was updated.*previous version.*){2}`)
	m.update(append(broken, "/*setup*/", "/*changed*/")...)
	m.await("after another update", problems, `(?s)failing in ingest.*totals is blocked`)
	for name, view := range m.views() {
		if text := view(); strings.Contains(text, "was updated") || strings.Contains(text, "previous version") {
			t.Errorf("%s blames an update for older failures:\n%s", name, text)
		}
	}
}

func TestProblemsWithoutLeader(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	m := startMeters(t)
	m.update("/*stream*/", `Call(reject, "*k"),`)
	m.expect("Killed", "cluster", "kill", "node2")
	m.expect("Killed", "cluster", "kill", "node3")
	m.awaitPage("/metrics", "cluster_has_leader 0")
	var appends sync.WaitGroup
	t.Cleanup(appends.Wait) // those for the dead workers wait until the test ends
	for i := range 12 {
		appends.Go(func() { m.output("append", "Meters", "*in", fmt.Sprintf(`{"k": "!%d"}`, i)) })
	}
	m.await("the gauge", m.gauges, `(?s)records_failing.*worker_unavailable`)
	if lines := m.logged(`problem started.*records_failing`); len(lines) != 1 {
		t.Errorf("the nodes have logged %q", lines)
	}
}

// TestHealthyModuleHasNoProblem watches a module under load and during updates. Its slow records are a backlog that
// outlasts the timeouts of a page and of a status request.
func TestHealthyModuleHasNoProblem(t *testing.T) {
	suite.OnlyMedium(t)
	for _, factor := range []string{"1", "3"} {
		t.Run("factor "+factor, func(t *testing.T) {
			if factor != "1" {
				suite.OnlyLong(t)
			}
			m := startMeters(t, "--replication-factor", factor)
			slow := []string{"/*stream*/", `Call(hang, "*k"),`, "time.Hour", "20 * time.Millisecond"}
			var keys []string
			for i := range 5000 {
				keys = append(keys, fmt.Sprint("k", i))
			}
			ctx, stop := context.WithCancel(t.Context())
			var watcher sync.WaitGroup
			defer watcher.Wait()
			defer stop()
			watcher.Go(func() {
				for ctx.Err() == nil {
					for _, view := range m.views() {
						matchesAll(t, view(), `!\d problem|blocked`)
					}
				}
			})
			for range 2 {
				m.update(slow...)
				m.store(keys)
				m.store(slices.Repeat([]string{"!hang"}, 300))
				m.expect("", "append", "Meters", "*in", `{"k": "!hang"}`)
			}
			m.awaitPage("/metrics", `module_problems\{kind="records_failing",module="Meters"\} 0`)
			if problems, lines := m.problems(), m.logged("problem started"); problems == nil || len(problems)+len(lines) > 0 {
				t.Errorf("status reports %#v, and the nodes have logged %q", problems, lines)
			}
		})
	}
}
