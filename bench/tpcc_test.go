//go:build medium

package bench

import (
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/examples/tpcc"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// TestTPCCAgreesWithPostgreSQL runs a small TPC-C benchmark. The benchmark fails if the module and PostgreSQL return
// different results, or if the data of either becomes inconsistent.
func TestTPCCAgreesWithPostgreSQL(t *testing.T) {
	suite.OnlyLong(t)
	scale := tpcc.Scale{Warehouses: 2, Items: 200, Customers: 30}
	f, err := tpccBenchmark{scale: scale, remote: true, round: 20 * time.Millisecond}.measure(t.Context())
	if f.Skipped != "" {
		t.Skip(f.Skipped)
	}
	if err != nil || f.Value <= 0 || f.PeerValue <= 0 {
		t.Fatal(f, err)
	}
}
