package supervisor

import (
	"fmt"
	"os"
	"path/filepath"
)

// dirLevels is how many levels of a worker's directory, DATA/modules/STORE/WORKER, the supervisor may have to create.
const dirLevels = 3

// makeDir creates a worker's directory and syncs its parent directories, so that the path survives a power loss. It
// syncs even the parents that already exist, which Pebble would not do. Another worker or a crashed node may have
// created them without syncing.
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
