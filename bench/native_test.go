//go:build medium

package bench

import (
	"context"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestNativeBenchmarks(t *testing.T) {
	suite.OnlyLong(t)
	suite.ShareBuildCache(t)
	tiny := nativeSize{records: 4, rounds: 100, redeploys: 1}
	for _, run := range []func(context.Context) (Figure, error){tiny.functions, tiny.redeploy} {
		f, err := run(t.Context())
		if err != nil || f.Value <= 0 {
			t.Errorf("%s: %v", f, err)
		}
		t.Log(f)
	}
}
