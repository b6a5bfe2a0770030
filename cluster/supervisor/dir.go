package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
)

// dirLevels is the number of directory levels that the supervisor may have to create: modules/STORE/WORKER.
const dirLevels = 3

// makeDir creates a worker's directory and syncs the parent directories, so that the path survives a power loss.
//
// A parent that already exists may never have been synced, for example if the node crashed right after creating it.
// Pebble does not sync existing parents, so makeDir syncs them all.
func makeDir(dir string, sync func(dir string) error) error {
	if err := os.MkdirAll(dir, 0o755); err != nil {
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
