//go:build unix && medium

package bench

import (
	"sync"
	"syscall"
	"testing"
)

// BenchmarkTodoPipelined reports the CPU time and the allocations of a command under the load of todo-pipelined. They
// vary less than its throughput, which depends on the disk.
func BenchmarkTodoPipelined(b *testing.B) {
	const clients, flight = 16, 64
	ctx, system := b.Context(), &todoEngine{}
	if err := system.start(ctx, b.TempDir()); err != nil {
		b.Fatal(err)
	}
	defer system.stop()
	f, err := connect(ctx, system, 1, clients, flight)
	if err != nil {
		b.Fatal(err)
	}
	defer f.close()
	cpuNanos := func() int64 {
		var usage syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &usage); err != nil {
			b.Fatal(err)
		}
		return usage.Utime.Nano() + usage.Stime.Nano()
	}
	b.ReportAllocs()
	b.ResetTimer()
	before, each := cpuNanos(), b.N/clients
	var running sync.WaitGroup
	for i, conn := range f.conns {
		running.Go(func() {
			var err error
			for n := 0; n < each+flight && err == nil; n++ {
				if n >= flight {
					err = conn.wait(ctx)
				}
				if n < each && err == nil {
					err = conn.send(ctx, f.gens[i].next())
				}
			}
			if err != nil {
				b.Error(err)
			}
		})
	}
	running.Wait()
	b.ReportMetric(float64(cpuNanos()-before)/float64(b.N), "cpu-ns/op")
}
