package deploy

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
)

func TestLostConnectionIsNotAFailedOperation(t *testing.T) {
	err := annotateUnreachable(fmt.Errorf("%w at localhost:1973", api.ErrUnreachable), "Words")
	if !errors.Is(err, api.ErrUnreachable) || !strings.Contains(err.Error(), "The operation may continue") ||
		!strings.Contains(err.Error(), "ramaworkshop status Words") {
		t.Errorf("a lost connection is reported as %v", err)
	}
	for _, known := range []error{nil, errors.New("the update failed")} {
		if err := annotateUnreachable(known, "Words"); err != known {
			t.Errorf("%v is reported as %v", known, err)
		}
	}
}
