package bench

import (
	"context"
	_ "embed"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/bench/internal/hashing"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/nativebuild"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

//go:embed internal/hashing/module.go
var hashingSource string

// workshopModule is a go.mod file like a learner's. Although its replace directive points to stubs, package nativebuild
// compiles against the real library.
const workshopModule = `module hashing

go 1.26

require github.com/ramaworkshop/ramaworkshop v0.0.0

replace github.com/ramaworkshop/ramaworkshop => ./.ramaworkshop/stubs/ramaworkshop
`

// nativeSize is the workload size for benchmarking compiled modules.
type nativeSize struct{ records, rounds, redeploys int }

var fullNative = nativeSize{records: 400, rounds: 1_000_000, redeploys: 3}

// nativeCluster is a cluster that runs hashing.Hashing as a compiled module.
type nativeCluster struct {
	nodeCluster
	dir string
}

// withNative starts a cluster, deploys the compiled Hashing module with a replica on each node, and calls measure.
func (f *Figure) withNative(ctx context.Context, nodes int, measure func(*nativeCluster) error) (err error) {
	c := &nativeCluster{}
	if c.dir, err = os.MkdirTemp("", "ramaworkshop-bench-"); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, c.close(), os.RemoveAll(c.dir)) }()
	if err := c.start(ctx, c.dir, node.Config{AllowNative: true}, nodes); err != nil {
		return err
	}
	code, err := c.build(ctx, 1)
	if errors.Is(err, nativebuild.ErrToolchain) || errors.Is(err, nativebuild.ErrLibrary) {
		f.Skipped = err.Error()
		return nil
	} else if err != nil {
		return err
	}
	layout := deploy.Launched{Tasks: 4, Threads: 1, Workers: 1, Replication: nodes}
	if _, err := (&deploy.Cluster{Opened: c.admin}).LaunchCode(ctx, code, layout); err != nil {
		return err
	}
	return measure(c)
}

// build compiles the Hashing module with its version constant set to the given number.
func (c *nativeCluster) build(ctx context.Context, version int) (code *deploy.Code, err error) {
	source, temp := filepath.Join(c.dir, "source"), filepath.Join(c.dir, "build")
	text := strings.Replace(hashingSource, "version = 1", fmt.Sprint("version = ", version), 1)
	err = errors.Join(os.MkdirAll(source, 0o700), os.MkdirAll(temp, 0o700),
		os.WriteFile(filepath.Join(source, "go.mod"), []byte(workshopModule), 0o600),
		os.WriteFile(filepath.Join(source, "module.go"), []byte(text), 0o600))
	if err != nil {
		return nil, err
	}
	code = &deploy.Code{}
	if code.Platform, err = deploy.Platform(ctx, c.admin.Node(), "", ""); err == nil {
		code.Executable, err = nativebuild.Build(ctx, source, code.Platform, temp, io.Discard)
	}
	return code, err
}

// The functions benchmark measures how fast a compiled module runs Go functions on a cluster, compared with running the
// same module in-process.
func (s nativeSize) functions(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "native", Unit: "/s", AtLeast: 0.9, Peer: "the same module in process",
		What: fmt.Sprintf("records/s of a module deployed with --native, each with a Go loop of %d rounds, on one thread",
			s.rounds),
	}
	err = f.withNative(ctx, 1, func(c *nativeCluster) error {
		in := rama.NewCluster(rama.OnDisk(filepath.Join(c.dir, "in-process")))
		defer in.Close()
		if err := in.Launch(ctx, hashing.Hashing, rama.Launch{Tasks: 4}); err != nil {
			return err
		}
		return f.alternate(
			func() (float64, error) { return s.rate(ctx, c.client) }, func() (float64, error) { return s.rate(ctx, in) })
	})
	return f, err
}

func (s nativeSize) rate(ctx context.Context, c *rama.Cluster) (float64, error) {
	began := time.Now()
	var appends []*rama.Future
	for range s.records {
		appends = append(appends, c.Depot("Hashing", "*rounds").AppendAsync(ctx, s.rounds))
	}
	for _, a := range appends {
		if acks, err := a.Wait(ctx); err != nil {
			return 0, err
		} else if acks["hash"] == nil {
			return 0, errors.New("a record was acknowledged without its hash")
		}
	}
	return float64(s.records) / time.Since(began).Seconds(), nil
}

// redeploy measures the time to update a compiled module, excluding the build.
func (s nativeSize) redeploy(ctx context.Context) (f Figure, err error) {
	f = Figure{
		Name: "redeploy", Unit: "ms", AtMost: 3000, Peer: "the build before the update",
		What: "update of a compiled module after a one-line change, without the build: upload, check, copy to three " +
			"nodes and switch, at replication factor 3",
	}
	err = f.withNative(ctx, 3, func(c *nativeCluster) error {
		var builds, updates []float64
		for n := range s.redeploys {
			began := time.Now()
			code, err := c.build(ctx, n+2)
			if err != nil {
				return err
			}
			built := time.Now()
			if _, _, err := (&deploy.Cluster{Opened: c.admin}).Update(ctx, code, nil); err != nil {
				return err
			}
			builds, updates = append(builds, built.Sub(began).Seconds()), append(updates, time.Since(built).Seconds())
		}
		f.Value, f.PeerValue = 1000*median(updates), 1000*median(builds)
		return nil
	})
	return f, err
}
