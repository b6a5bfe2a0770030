package bench

import (
	"context"
	"errors"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
)

// monitored measures a worker's throughput while the monitoring module collects its metrics.
func monitored(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "monitoring", Unit: "/s", AtLeast: 0.98,
		What: "appends/s from an external client with full ack, 1,024 in flight, while the monitoring module stores worker " +
			"metrics",
		Peer: "the same cluster without the monitoring module",
	}
	c, n, cleanup, err := deployWordsWith(ctx, node.Config{}, 1)
	defer func() { err = errors.Join(err, cleanup()) }()
	if err != nil {
		return f, err
	}
	opened, err := client.Open(ctx, n.Address(), nil)
	if err != nil {
		return f, err
	}
	defer opened.Close()
	deployer := &deploy.Cluster{Opened: opened, Stdout: io.Discard}
	layout := deploy.Launched{Tasks: 1, Threads: 1, Workers: 1}
	var ours, peer, ratios []float64
	for i := range 5 {
		var rate [2]float64
		for n := range 2 {
			// Each round has one run with monitoring and one without. The second run starts with more stored data, so
			// swap the order in every round to be fair.
			withMonitoring := (i+n)%2 == 0
			if withMonitoring {
				if _, err := deployer.Launch(ctx, monitoring.Source(), monitoring.Module, layout); err != nil {
					return f, err
				}
			}
			r, err := flood(ctx, c, 800_000) // enough appends to outlast the nodes' reporting interval
			if err != nil {
				return f, err
			}
			if !withMonitoring {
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
