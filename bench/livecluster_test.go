//go:build medium

package bench

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestLiveClusterRuns(t *testing.T) {
	suite.OnlyLong(t)
	checkNoLeaks(t)
	f, err := liveCluster(20_000, 1000)(t.Context())
	if err != nil || f.Value <= 0 || f.PeerValue <= 0 {
		t.Fatal(f, err)
	}
	t.Log(f)
}
