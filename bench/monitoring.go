package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// restAppend compares sequential appends over HTTP with those of a Go client of the same worker.
func restAppend(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "rest-append", Unit: "/s", AtLeast: 0.5,
		What: "sequential appends/s with full ack over HTTP and JSON",
		Peer: "a Go client",
	}
	c, n, end, err := deployedOn(ctx, node.Config{HTTP: "127.0.0.1:0"}, 1)
	defer func() { err = errors.Join(err, end()) }()
	if err != nil {
		return f, err
	}
	record := word{"word"}
	over := func() error {
		r, err := http.NewRequestWithContext(ctx, http.MethodPost, n.HTTP()+"/rest/Words/depot/*words/append",
			bytes.NewReader([]byte(`{"data": {"text": "word"}}`)))
		if err != nil {
			return err
		}
		answer, err := http.DefaultClient.Do(r)
		if err != nil {
			return err
		}
		defer answer.Body.Close()
		said, err := io.ReadAll(answer.Body)
		if err == nil && answer.StatusCode != http.StatusOK {
			err = fmt.Errorf("append over HTTP returned %s: %s", answer.Status, said)
		}
		return err
	}
	direct := func() error {
		_, err := c.Depot("Words", "*words").Append(ctx, record)
		return err
	}
	err = f.alternate(
		func() (float64, error) { return sequentialRate(2000, over) },
		func() (float64, error) { return sequentialRate(2000, direct) })
	return f, err
}

// sequentialRate calls do n times in sequence, and returns the calls per second.
func sequentialRate(n int, do func() error) (float64, error) {
	start := time.Now()
	for range n {
		if err := do(); err != nil {
			return 0, err
		}
	}
	return float64(n) / time.Since(start).Seconds(), nil
}

// monitored measures a worker's throughput while the monitoring module collects its metrics.
func monitored(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "monitoring", Unit: "/s", AtLeast: 0.98,
		What: "appends/s from an external client with full ack, 1,024 in flight, while the monitoring module stores worker " +
			"metrics",
		Peer: "the same cluster without the monitoring module",
	}
	c, n, end, err := deployedOn(ctx, node.Config{}, 1)
	defer func() { err = errors.Join(err, end()) }()
	if err != nil {
		return f, err
	}
	opened, err := client.Open(ctx, n.Address(), nil)
	if err != nil {
		return f, err
	}
	defer opened.Close()
	to := &deploy.Cluster{Opened: opened, Stdout: io.Discard}
	one := deploy.Launched{Tasks: 1, Threads: 1, Workers: 1}
	var ours, peer, ratios []float64
	for i := range 5 {
		var rate [2]float64
		for n := range 2 {
			// Alternate whether the run with monitoring comes first or second, because the second run starts with more
			// stored data.
			with := (i+n)%2 == 0
			if with {
				if _, err := to.Launch(ctx, monitoring.Source(), monitoring.Module, one); err != nil {
					return f, err
				}
			}
			r, err := flood(ctx, c, 800_000) // enough appends to outlast the nodes' reporting interval
			if err != nil {
				return f, err
			}
			if !with {
				rate[1] = r
				continue
			}
			rate[0] = r
			if err := opened.Destroy(ctx, monitoring.Module); err != nil {
				return f, err
			}
		}
		if i > 0 {
			ours, peer, ratios = append(ours, rate[0]), append(peer, rate[1]), append(ratios, rate[0]/rate[1])
		}
	}
	f.Value, f.PeerValue, f.Ratio = median(ours), median(peer), median(ratios)
	return f, nil
}
