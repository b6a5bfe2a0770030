package bundle

import (
	"bufio"
	"fmt"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/worker/process"
)

// TestWorkerFails checks that a worker reports the reason when it cannot start.
func TestWorkerFails(t *testing.T) {
	for line, want := range map[string]string{
		"{": "unexpected end of JSON", `{"args": {}, "source": "e30="}`: "no Go files to run",
		`{"args": 1}`: "cannot decode the module's deployment arguments",
		`{"args": {}, "before": {"instance": 1}}`: "the request to scale the module does not include the module's metadata",
	} {
		var out strings.Builder
		err := process.Main(t.Context(), LoadPacked, strings.NewReader(line+"\n"), &out, io.Discard)
		if output := out.String(); err != nil || !strings.HasPrefix(output, "pong\nfailed ") ||
			!strings.Contains(output, want) {
			t.Errorf("%s: it says %q, %v, want failed ...%s...", line, output, err, want)
		}
	}
}

// TestHeartbeatWithPendingOrders checks that a worker answers heartbeats while earlier commands are still queued.
func TestHeartbeatWithPendingOrders(t *testing.T) {
	in, orders := io.Pipe()
	printed, out := io.Pipe()
	done := make(chan error)
	go func() { done <- process.Main(t.Context(), LoadPacked, in, out, io.Discard) }()
	lines := bufio.NewScanner(printed)
	for _, order := range []string{`{"heartbeat": true}`, "ping", "run\nping", "leave\nping"} {
		fmt.Fprintln(orders, order)
		// Skip the "failed" line, which is expected because the test provides no module.
		for lines.Scan() && strings.HasPrefix(lines.Text(), "failed ") {
		}
		if lines.Text() != "pong" {
			t.Errorf("the answer to %q is %q", order, lines.Text())
		}
	}
	orders.Close()
	printed.Close()
	if err := <-done; err != nil {
		t.Error(err)
	}
}
