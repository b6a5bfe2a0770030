//go:build unix

package main

import (
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"testing"
)

// get sends a GET request to node1, and returns the status followed by the body.
func (l *learner) get(path string, header ...string) string {
	l.Helper()
	r, err := http.NewRequestWithContext(l.Context(), http.MethodGet, l.baseURL()+path, nil)
	if err != nil {
		l.Fatal(err)
	}
	if len(header) > 0 {
		r.Header.Set(header[0], header[1])
		r.Host = r.Header.Get("Host") // if the header is not set, the URL's host is used
	}
	answer, err := http.DefaultClient.Do(r)
	if err != nil {
		return err.Error()
	}
	defer answer.Body.Close()
	b, err := io.ReadAll(answer.Body)
	if err != nil {
		return err.Error()
	}
	return fmt.Sprint(answer.StatusCode, " ", string(b))
}

// awaitPage polls a URL path until the response matches the regular expression want. Polling is needed because counters
// and time series are collected asynchronously.
func (l *learner) awaitPage(path, want string) {
	l.Helper()
	pattern := regexp.MustCompile("(?s)" + want)
	got := ""
	if !eventually(func() bool { got = l.get(path); return pattern.MatchString(got) }) {
		l.Fatalf("%s has no %s, but is %s", path, want, got)
	}
}

// TestMonitoring checks that cluster activity shows up in the JSON API, the Prometheus metrics and the time series.
// Monitoring must keep working after an update of the monitoring module and a crash of the node.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "words.go")
	if err := os.WriteFile(source, []byte(words), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Words is running", "deploy", "--action", "launch", "--source", source, "--tasks", "2")
	for range 3 {
		l.expect("stored", "append", "Words", "*words", `"<b>"`)
	}
	l.awaitPage("/api/series?module=Words", `^404 .*deploy --action launch --system-module monitoring`)
	deploy := []string{"deploy", "--system-module", "monitoring", "--action"}
	l.expect("Module Monitoring is running", append(deploy, "launch", "--tasks", "1")...)

	for path, want := range map[string]string{
		"/metrics": `^200 .*ramaworkshop_depot_appended_records_total\{depot="\*words",module="Words",worker="0"\} 3\n` +
			`.*ramaworkshop_worker_up\{module="Words",worker="0"\} 1\n`,
		"/api/modules":                            `^200 \[\{"name":"Monitoring".*\{"name":"Words","state":"running"`,
		"/api/modules/Words":                      `^200 \{"name":"Words".*"objects":\[\{"name":"\*words"`,
		"/api/modules/Word":                       `^404 .*did you mean`,
		"/api/modules/Words/topologies/count":     `"kind":"stream".*"reads":\["\*words"\].*"records":3,.*"tasks":\[\{"task":0.*\{"task":1`,
		"/api/modules/Words/topologies/x":         `^404 \{"error":"module Words has no topology x`,
		"/api/modules/Words/depots/*words":        `^200 .*"partitions":\[\{"partition":0,"start":0,"end":\d`,
		"/api/modules/Words/depots/$$counts":      `^404 `,
		"/api/modules/Monitoring/depots/*hours":   `"tick":true,"partitions":\[\]`,
		"/api/modules/Words/pstates/$$counts":     `^200 .*"schema":"MapSchema.*"topology":"count","partitions":2`,
		"/api/workers?module=Words":               `^200 \[\{"node":"node1","state":"running","module":"Words"[^[]*"depots":\["\*words"\]`,
		"/api/workers?node=node2":                 `^200 \[\]`,
		"/api/nodes":                              `^200 \[\{"name":"node1"`,
		"/api/conductors":                         `^200 \{"leader":"node1".*"progress":\{"id":"[^"]+","voters":\[\{[^}]*"name":"node1"\}\],"member":true,"leads":true,.*"entries":\d+,"applied":\d+,.*"behind":0`,
		"/api/operations?module=Words":            `^200 \[\{"number":1,[^}]*"what":"launch","module":"Words"[^}]*\}\]`,
		"/api/series":                             `^400 .*module=Words`,
		"/api/series?module=Words&window=century": `^400 .*year`,
		"/api/series?node=node2":                  `^400 .*node2`,
	} {
		l.awaitPage(path, want)
	}
	for _, path := range []string{"", "/topologies/count", "/depots/*words"} {
		l.awaitPage("/api/modules/Words"+path, `"partition_lag":\[\{"topology":"count","depot":"\*words","partitions":\[0,0\],"total":0\}`)
	}
	for _, header := range [][]string{{"Host", "example.org"}, {"Origin", "https://example.org"}} {
		for _, path := range []string{"/api/modules", "/metrics"} {
			if got := l.get(path, header...); got[:3] != "403" {
				t.Errorf("%s for %s is %s", path, header, got)
			}
		}
	}

	awaitSeries := func() {
		t.Helper()
		l.awaitPage("/api/series?module=Words&topology=count&window=year", `"seconds":86400,"points":\[\{"at":[^}]*"records":(0\.0*)?[1-9]`)
		l.awaitPage("/api/series?module=Words&depot=*words&window=day", `"records":[1-9]`)
		l.awaitPage("/api/series?module=Words&tasks", `"most":[0-9.e-]+,"task":[01]\}\],"tasks":\[[0-9.e-]+,[0-9.e-]+\]`)
		l.awaitPage("/api/series?module=Words&worker=0", `"memory":[1-9]`)
		l.awaitPage("/api/series?node=node1", `"memory":[1-9]`)
		l.awaitPage("/api/series?module=Words&summary&window=5m", `"seconds":10,.*"memory":[1-9]`)
	}
	awaitSeries()
	l.expect("Module Monitoring is running", append(deploy, "update")...)
	awaitSeries()
	l.expect("", "cluster", "kill", "node1")
	l.expect("", "cluster", "start", "node1")
	awaitSeries()
	l.expect("deleted its data", "destroy", "Monitoring")
	l.awaitPage("/api/series?module=Words", `^404 `)
}

func TestSystemModule(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	l.expect("!the only system module is monitoring", "deploy", "--action", "launch", "--system-module", "other")
	l.expect("!cannot be combined with --source", "deploy", "--action", "launch", "--system-module", "monitoring",
		"--source", "x.go")
}
