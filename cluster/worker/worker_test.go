package worker

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestDataInUse checks that a starting worker waits until the previous process has released the data directory.
func TestDataInUse(t *testing.T) {
	cfg := engine.Config{Dir: t.TempDir()}
	previous, err := storage.Open(storage.Options{Dir: cfg.Dir})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 50*time.Millisecond)
	defer cancel()
	if _, err := openEngine(ctx, cfg); !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("while it is in use: %v", err)
	}
	c, err := retryWhileLocked(t.Context(), func() (*engine.Cluster, error) {
		c, err := engine.New(cfg)
		if errors.Is(err, storage.ErrInUse) { // release the directory after the first attempt
			if err := previous.Close(); err != nil {
				t.Fatal(err)
			}
		}
		return c, err
	})
	if err != nil {
		t.Fatal(err)
	}
	if err := c.Close(); err != nil {
		t.Error(err)
	}
}
