//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/certs"
	"github.com/ramaworkshop/ramaworkshop/internal/released"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestReleasedClusterStopped checks that this version can open the data of a cluster from an earlier release. That
// cluster's nodes were shut down one after another, which left node3 as the only Raft voter.
func TestReleasedClusterStopped(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	checkReleasedCluster(t, "stopped")
}

// TestReleasedClusterKilled checks that this version can open data that an earlier release left behind after a crash.
// The data comes from a cluster whose processes were all killed at the same moment.
func TestReleasedClusterKilled(t *testing.T) {
	suite.OnlyLong(t)
	t.Parallel()
	checkReleasedCluster(t, "killed")
}

// checkReleasedCluster starts nodes of the current version on data directories from an earlier release. The script
// internal/released/testdata/second/write/cluster.sh wrote those directories.
func checkReleasedCluster(t *testing.T, variant string) {
	c := startReleasedCluster(t, variant)
	c.checkLedger()
	c.checkTokens()
}

// checkLedger checks that the module Ledger is intact and usable. The archived data has 60 payments. The module's
// microbatch topology was paused after the first 40.
func (c *releasedCluster) checkLedger() {
	c.eventually("every worker serves", func() bool { return c.total() != "" })
	c.checkSent(60)
	c.checkReceived(40)

	c.pay(61, 68)
	c.checkReceived(40) // the topology is still paused
	c.run("resume-topology", "Ledger", "totals")
	c.pay(69, 76)
	c.eventually("the microbatch topology catches up", func() bool {
		total, _ := strconv.Atoi(c.total())
		return total >= 76*77/2
	})
	c.checkSent(76)
	c.checkReceived(76)
	c.checkDepot(76)
}

func (c *releasedCluster) checkTokens() {
	for _, site := range c.sites {
		for token, want := range map[string]int{"read": 200, "append": 200, "admin": 200, "revoked": 401} {
			c.eventually(fmt.Sprintf("%s answers the token %s with %d", site, token, want), func() bool {
				status, _ := c.post(site, token, "query/total/invoke", `[]`)
				return status == want
			})
		}
	}
	if status, body := c.post(c.sites[0], "read", "depot/*payments/append", `{"data": {"from": "a0"}}`); status != 403 {
		c.Errorf("an append with the read token returned %d %s", status, body)
	}
}

// releasedCluster is a running cluster whose files were written by an earlier release.
type releasedCluster struct {
	*testing.T
	dir   string
	nodes []*nodeProcess
	sites []string // the nodes' HTTP addresses
	last  string   // the latest response, for failure messages
}

const releasedData = "../../internal/released/testdata/"

func startReleasedCluster(t *testing.T, variant string) *releasedCluster {
	c := unpackReleased(t, "second/"+variant)
	c.start(3)
	return c
}

func unpackReleased(t *testing.T, archive string) *releasedCluster {
	c := &releasedCluster{T: t, dir: t.TempDir()}
	if err := released.Unpack(releasedData+archive+".tar.gz", c.dir); err != nil {
		t.Fatal(err)
	}
	if _, err := certs.Create(filepath.Join(c.dir, "tls")); err != nil {
		t.Fatal(err)
	}
	// Ignore the error, because the file exists only in archives that contain data directories.
	addresses, _ := os.ReadFile(filepath.Join(c.dir, "addresses"))
	for _, address := range strings.Fields(string(addresses)) {
		occupyPort(t, address)
	}
	return c
}

// start starts the given number of nodes, named node1, node2, and so on.
func (c *releasedCluster) start(count int, more ...string) {
	t := c.T
	for i := range count {
		name := fmt.Sprint("node", i+1)
		flags := []string{"--data", filepath.Join(c.dir, name), "--tls-dir", filepath.Join(c.dir, "tls"),
			"--bootstrap-expect", strconv.Itoa(count)}
		if len(c.nodes) > 0 {
			flags = append(flags, "--join", c.nodes[0].gossip)
		}
		n := startNode(t, name, append(flags, more...)...)
		site := regexp.MustCompile(`http://\S+:\d+`).FindString(n.output())
		if site == "" {
			t.Fatalf("%s printed no HTTP address: %s", name, n.output())
		}
		c.nodes, c.sites = append(c.nodes, n), append(c.sites, site)
	}
}

// occupyPort listens on a node's old address, which forces the node to use a different port. If listening fails, the
// port is unavailable anyway, so the error is ignored.
func occupyPort(t *testing.T, address string) {
	l, err := net.Listen("tcp", address)
	if err != nil {
		return
	}
	t.Cleanup(func() { l.Close() })
	go func() {
		for {
			conn, err := l.Accept()
			if err != nil {
				return
			}
			conn.Close()
		}
	}()
}

func (c *releasedCluster) file(name string) string {
	c.Helper()
	b, err := os.ReadFile(filepath.Join(c.dir, name))
	if err != nil {
		c.Fatal(err)
	}
	return strings.TrimSpace(string(b))
}

func (c *releasedCluster) eventually(what string, done func() bool) {
	c.Helper()
	if !eventually(done) {
		for _, n := range c.nodes {
			c.Log(n.output())
		}
		c.Fatalf("timed out waiting until %s; the last response was %s", what, c.last)
	}
}

// run runs a command against node1 and returns its standard output.
func (c *releasedCluster) run(args ...string) []byte {
	c.Helper()
	cmd := exec.CommandContext(c.Context(), "ramaworkshop",
		append(args, "--cluster", c.nodes[0].address, "--tls-dir", filepath.Join(c.dir, "tls"))...)
	var stderr strings.Builder
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	if err != nil {
		c.Fatalf("%s: %v\n%s%s", strings.Join(args, " "), err, out, &stderr)
	}
	return out
}

// post sends a REST request to the module Ledger. The token argument names a file in tokens/ that holds the access
// token.
func (c *releasedCluster) post(site, token, path, body string) (status int, response string) {
	c.Helper()
	r, err := http.NewRequestWithContext(c.Context(), http.MethodPost, site+"/rest/Ledger/"+path, strings.NewReader(body))
	if err != nil {
		c.Fatal(err)
	}
	r.Header.Set("Authorization", "Bearer "+c.file("tokens/"+token))
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		c.Fatal(err)
	}
	defer a.Body.Close()
	b, err := io.ReadAll(a.Body)
	if err != nil {
		c.Fatal(err)
	}
	c.last = strings.TrimSpace(string(b))
	return a.StatusCode, c.last
}

// total returns the sum of the payments that the microbatch topology has processed, or "" if the query fails.
func (c *releasedCluster) total() string {
	c.Helper()
	if status, body := c.post(c.sites[0], "read", "query/total/invoke", `[]`); status == http.StatusOK {
		return body
	}
	return ""
}

type payment struct {
	From   string `json:"from"`
	To     string `json:"to"`
	Amount int    `json:"amount"`
}

// nthPayment returns the nth record that cluster.sh appends.
func nthPayment(n int) payment { return payment{fmt.Sprint("a", n%8), fmt.Sprint("b", n%7), n} }

func (c *releasedCluster) pay(first, last int) {
	c.Helper()
	for n := first; n <= last; n++ {
		request, err := json.Marshal(map[string]payment{"data": nthPayment(n)})
		if err != nil {
			c.Fatal(err)
		}
		if status, body := c.post(c.sites[0], "append", "depot/*payments/append", string(request)); status != http.StatusOK {
			c.Fatalf("payment %d returned %d %s", n, status, body)
		}
	}
}

func (c *releasedCluster) checkValue(pstate, key string, want any) {
	c.Helper()
	b, err := json.Marshal(want)
	if err != nil {
		c.Fatal(err)
	}
	if _, got := c.post(c.sites[0], "read", "pstate/"+pstate+"/selectOne", `["`+key+`"]`); got != string(b) {
		c.Errorf("%s[%s] is %s, want %s", pstate, key, got, b)
	}
}

// checkSent checks that the stream topology has processed all payments up to the given number, in order.
func (c *releasedCluster) checkSent(last int) {
	c.Helper()
	sent := map[string][]int{}
	for n := 1; n <= last; n++ {
		sent[nthPayment(n).From] = append(sent[nthPayment(n).From], n)
	}
	for from, amounts := range sent {
		c.checkValue("$$sent", from, amounts)
	}
}

// checkReceived checks that the microbatch topology has processed payments 1 through last, each exactly once.
func (c *releasedCluster) checkReceived(last int) {
	c.Helper()
	received := map[string]int{}
	for n := 1; n <= last; n++ {
		received[nthPayment(n).To] += n
	}
	for to, sum := range received {
		c.checkValue("$$received", to, sum)
	}
}

// checkDepot checks that the depot holds all payments up to the given number, and nothing else.
func (c *releasedCluster) checkDepot(last int) {
	c.Helper()
	var got, want []payment
	for partition := range 4 {
		var read struct{ Records []struct{ Value payment } }
		out := c.run("depot", "Ledger", "*payments", "--partition", strconv.Itoa(partition), "--from", "0", "--json")
		if err := json.Unmarshal(out, &read); err != nil {
			c.Fatalf("%v: %s", err, out)
		}
		for _, r := range read.Records {
			got = append(got, r.Value)
		}
	}
	for n := 1; n <= last; n++ {
		want = append(want, nthPayment(n))
	}
	slices.SortFunc(got, func(a, b payment) int { return a.Amount - b.Amount })
	if !slices.Equal(got, want) {
		c.Errorf("the depot holds %v, want payments 1 to %d", got, last)
	}
}
