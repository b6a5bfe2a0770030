//go:build medium

package bench

import (
	"context"
	"os"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/worker/process"
	"github.com/ramaworkshop/ramaworkshop/program"
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	if len(os.Args) == 2 && os.Args[1] == WorkerArg {
		if err := process.Main(context.Background(), bundle.LoadPacked, os.Stdin, os.Stdout, os.Stderr); err != nil {
			os.Exit(1)
		}
		return
	}
	m.Run()
}

// BenchmarkAll prints every figure once: go test -tags medium -bench . ./bench
func BenchmarkAll(b *testing.B) {
	for _, m := range Benchmarks {
		b.Run(m.Name, func(b *testing.B) {
			f, err := m.Measure(b.Context())
			if err != nil {
				b.Fatal(err)
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(f.Value, f.Unit)
			if f.Peer != "" {
				b.ReportMetric(f.Ratio, "ratio")
			}
			b.Log("\n" + f.String())
		})
	}
}
