package client

import (
	"errors"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
)

// TestDestroyErrorsAreTyped checks that Destroy returns the same typed errors on a remote cluster as on an in-process
// one.
func TestDestroyErrorsAreTyped(t *testing.T) {
	for refusal, want := range map[error]error{
		meta.ErrNotFound: engine.ErrModuleNotFound,
		meta.ErrNeeded:   engine.ErrInUse,
	} {
		err := destroyError(refusal)
		if !errors.Is(err, want) || !errors.Is(err, refusal) || err.Error() != refusal.Error() {
			t.Errorf("%q became %#v, want an error with the same text that matches %q", refusal, err, want)
		}
	}
	if err := destroyError(meta.ErrBusy); errors.Is(err, engine.ErrInUse) {
		t.Errorf("%q matches ErrInUse", err)
	}
}
