package node

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/supervisor"
)

// A worker's log outlives its module, because it is still useful after the module has failed or been destroyed. To
// bound the number of files, a node keeps only the newest maxLogFiles logs.
const maxLogFiles = 200

func (f *dataDir) pruneLogs(limit int) error {
	dir := filepath.Join(f.dir, "logs")
	entries, err := os.ReadDir(dir)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil || len(entries) <= limit {
		return err
	}
	var files []string
	modTimes := map[string]time.Time{}
	for _, e := range entries {
		name := filepath.Join(dir, e.Name())
		files = append(files, name)
		if st, err := e.Info(); err == nil {
			modTimes[name] = st.ModTime()
		}
	}
	slices.SortFunc(files, func(a, b string) int { return modTimes[b].Compare(modTimes[a]) })
	for _, name := range files[limit:] {
		err = errors.Join(err, os.Remove(name))
	}
	return err
}

// maxLogLines is the maximum number of log lines in one response.
const maxLogLines = 10_000

// Log implements api.Service.
func (n *Node) Log(_ context.Context, q *api.LogQuery) (string, error) {
	text, err := supervisor.ReadLog(n.logPath(q.Module, q.Worker), min(max(q.Bytes, 0), api.MaxMessage/8))
	if err != nil {
		return "", fmt.Errorf("worker %d of module %s has no log on node %s: %w", q.Worker, q.Module, n.cfg.Name, err)
	}
	return text, nil
}
