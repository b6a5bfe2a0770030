//go:build unix

package main

import (
	"context"
	"fmt"
	"net/http"
	"net/url"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func (m meters) open() *client.Opened {
	m.Helper()
	c, err := client.Open(m.Context(), m.nodes()[0].Address, nil)
	if err != nil {
		m.Fatal(err)
	}
	m.Cleanup(func() { c.Close() })
	return c
}

// timingOut adds a query that starts on a given task and times out. Its error shows that task's value of queryTimeout.
var timingOut = []string{"/*setup*/", `topologies.Query("waits", In("*n"), "*n", DirectPartition("*n"),
	Async(func(ctx context.Context) int { time.Sleep(time.Second); return 0 }), OriginPartition())`,
	`"errors"`, `"context"; "errors"`}

const queryTimeout = "topology.query.timeout.millis"

// timeouts returns the distinct values of queryTimeout that the tasks act on.
func (m meters) timeouts(c *client.Opened) string {
	var all []string
	for n := range int64(4) {
		_, err := c.Invoke(m.Context(), "Meters", "waits", []any{n})
		all = append(all, regexp.MustCompile(`\d+ms`).FindString(fmt.Sprint(err)))
	}
	return strings.Join(slices.Compact(all), " ")
}

func TestOptionReachesAllTasksOrNone(t *testing.T) {
	suite.OnlyLong(t)
	for _, factor := range []string{"1", "3"} {
		t.Run("replication "+factor, func(t *testing.T) { checkOptions(startMeters(t, "--replication-factor="+factor)) })
	}
}

func checkOptions(m meters) {
	m.update(timingOut...)
	c := m.open()
	expect := func(when, want string) {
		m.Helper()
		if got := m.timeouts(c); got != want {
			m.Fatalf("%s, the tasks have the timeouts %q, want %q", when, got, want)
		}
	}
	await := func(want string) {
		m.Helper()
		m.await("the timeouts", func() string { return m.timeouts(c) }, "^"+want+"$")
	}
	m.expect("Set ", "set-option", "Meters", queryTimeout, "11")
	expect("after the command", "11ms")
	m.expect("!must be an integer", "set-option", "Meters", queryTimeout, "0")
	if stored := m.status("Meters").Options; len(stored) != 1 || string(stored[0].Value) != "11" {
		m.Errorf("after an invalid value, the options are %s", stored)
	}

	// This is all that a command does if it is killed right after its commit point.
	commit := &meta.SetOption{Module: "Meters", Name: queryTimeout, Value: []byte("12")}
	if _, err := c.Node().Do(m.Context(), commit); err != nil {
		m.Fatal(err)
	}
	await("12ms")

	stopped := m.signalWorker("Meters", syscall.SIGSTOP)
	var out strings.Builder
	cmd := m.shellCommand("exec ramaworkshop set-option Meters " + queryTimeout + " 13")
	cmd.Stderr = &out
	if err := cmd.Start(); err != nil {
		m.Fatal(err)
	}
	// The operation log shows the commit point, without waiting for the stopped worker.
	m.await("the operations", func() string { return m.get("/api/operations") }, "millis to 13")
	cmd.Process.Signal(syscall.SIGINT)
	if err := cmd.Wait(); err != nil { // after a failover, the command may have finished
		matchesAll(m.T, out.String(), "the option is stored|may or may not have taken effect", "interrupted")
	}
	syscall.Kill(stopped, syscall.SIGKILL)
	await("13ms")

	// Several clients set the option, for the module and for the query, while the module is updated.
	updated, stop := context.WithCancel(m.Context())
	var setters sync.WaitGroup
	for n, target := range []string{"", "waits", "waits"} {
		other := m.open()
		setters.Go(func() {
			for i := int64(0); updated.Err() == nil; i++ {
				if err := other.SetOption(m.Context(), "Meters", target, queryTimeout, int64(20*(n+1))+i%20); err != nil {
					m.Error(err)
				}
			}
		})
	}
	m.update(append([]string{"/*stream*/", `Call(reject, "*k"),`}, timingOut...)...)
	stop()
	setters.Wait()
	stored := m.status("Meters").Options
	expect("after concurrent settings", string(stored[len(stored)-1].Value)+"ms")
}

// A library client and the REST API each fill the worker's inbox with most of an hour of work.
func TestCommandsOvertakeAFullInbox(t *testing.T) {
	suite.OnlyLong(t)
	m := startMetersWith(t, "--tasks=1")
	m.update("/*stream*/", `Call(reject, "*k"), Call(hang, "!hang"),`, "time.Hour", "300 * time.Millisecond")
	m.store([]string{"!0", "!1", "!2"})
	c, padding := m.open(), strings.Repeat("x", 5000)
	const records = 10_000
	for range records {
		if _, err := c.Append("Meters", "*in", value.EmptyMap.Set("k", "a").Set("pad", padding), task.AppendAck); err != nil {
			t.Fatal(err)
		}
	}
	record := fmt.Sprintf(`{"k": "a", "pad": %q}`, padding)
	body := `{"ackLevel": "none", "data": [` + strings.Repeat(record+",", records-1) + record + "]}"
	request, _ := http.NewRequestWithContext(t.Context(), http.MethodPost,
		m.baseURL()+"/rest/Meters/depot/*in/appendBatch", strings.NewReader(body))
	go func() {
		if response, err := http.DefaultClient.Do(request); err == nil {
			response.Body.Close()
		}
	}()
	m.awaitThat("the worker stops reading from both connections", func() bool {
		ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
		defer cancel()
		_, err := c.Read(ctx, "Meters", "*in", 0, 0, 1)
		_, restErr := (&http.Client{Timeout: 2 * time.Second}).Post(m.baseURL()+"/rest/Meters/pstate/$$last/select",
			"application/json", strings.NewReader(`["a"]`))
		return err != nil && restErr != nil
	})

	ctx, cancel := context.WithTimeout(t.Context(), suite.Patience)
	defer cancel()
	_, failingErr := c.Failing(ctx, "Meters", "ingest")
	for _, err := range []error{
		failingErr, c.SetOption(ctx, "Meters", "", "topology.max.retries", int64(9)),
		c.PauseMicrobatch(ctx, "Meters", "totals", true), c.PauseMicrobatch(ctx, "Meters", "totals", false),
		c.Skip(ctx, "Meters", "ingest", "*in", "", 0, 0),
	} {
		if err != nil {
			t.Error("library:", err)
		}
	}

	for path, form := range map[string]url.Values{
		"options":                  {"option": {"topology.max.retries"}, "value": {"8"}},
		"topologies/totals/pause":  nil,
		"topologies/totals/resume": nil,
		"topologies/ingest/skip":   {"depot": {"*in"}, "partition": {"0"}, "offset": {"1"}},
	} {
		response, err := (&http.Client{Timeout: suite.Patience}).PostForm(m.baseURL()+"/modules/Meters/"+path, form)
		if err != nil || response.StatusCode != http.StatusOK {
			t.Fatalf("web UI, %s: %v, %v", path, response, err)
		}
		response.Body.Close()
	}
	m.await("/api/modules/Meters", func() string { return m.get("/api/modules/Meters") }, `"offset": ?2`)

	for _, args := range [][]string{
		{"set-option", "Meters", "topology.max.retries", "7"}, {"pause-topology", "Meters", "totals"},
		{"resume-topology", "Meters", "totals"}, {"skip-record", "Meters", "ingest", "*in", "0", "2"},
		{"verify", "Meters"}, {"backup", "Meters", "--to", filepath.Join(t.TempDir(), "backup")}, {"depot", "Meters", "*in"},
		{"destroy", "Meters"},
	} {
		m.expect("", args...)
	}
}
