package supervisor

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/ramaworkshop/ramaworkshop/internal/privatedir"
)

// dirLevels is the number of directory levels that the supervisor may have to create: modules/STORE/WORKER.
const dirLevels = 3

// makeDir creates a worker's directory and syncs its parents, so that the path survives a power loss.
//
// Even existing parents need a sync: their creator may not have synced them, and Pebble will not.
func makeDir(dir string, sync func(dir string) error) error {
	if err := os.MkdirAll(dir, privatedir.Mode); err != nil {
		return err
	}
	for range dirLevels {
		dir = filepath.Dir(dir)
		if err := sync(dir); err != nil {
			return fmt.Errorf("cannot sync the worker's data directory: %w", err)
		}
	}
	return nil
}
