package process

import (
	"context"
	"fmt"
	"io"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker"
)

// isRestoring reports whether the worker's instance gets its data from a backup.
func (p *process) isRestoring() bool { return p.args.Restore != 0 && p.args.Restore == p.spec.Instance }

// restore receives the backup data for an unreplicated worker, and reports whether the worker should start. It returns
// false if the restore failed or the supervisor asked the worker to stop.
func (p *process) restore(ctx context.Context, cfg worker.Config, out io.Writer) (start bool, err error) {
	server := &link.Switch{Guest: client.WorkerID(cfg.Instance, cfg.Worker)}
	address, stop, err := p.listen(server)
	if err != nil {
		return false, err
	}
	defer stop()
	cfg.Expose = server.SetGuest
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	restored := make(chan error, 1)
	go func() { restored <- worker.Restore(ctx, cfg, func() { fmt.Fprintln(out, "prepared", address) }) }()
	select {
	case err = <-restored:
		return err == nil, err
	case <-p.orders:
		cancel()
		<-restored
		return false, nil
	}
}
