package engine

import (
	"runtime/debug"

	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// The default and the minimum of Config.Budget.
const (
	DefaultBudget = 640 << 20
	MinBudget     = 32 << 20
)

// divideBudget gives a quarter of the memory budget to the store, and a quarter to the cache of encoded rows. Both are
// shared by all modules.
//
// The Go heap doubles between garbage collections, so the cache can cost up to twice its share.
func (cfg *Config) divideBudget() {
	budget := cfg.Budget
	if budget == 0 { // use the default, capped at half of the process's memory limit
		budget = max(min(DefaultBudget, debug.SetMemoryLimit(-1)/2), MinBudget)
	}
	if cfg.StoreMemory == 0 {
		cfg.StoreMemory = int(budget / 4)
	}
	if cfg.Memory.Encoded == nil {
		cfg.Memory.Encoded = pstate.NewEncodedCache(int(budget / 4))
	}
}

// threadLimits returns each thread's share of the memory budget. batchMemory is the number of bytes available for
// buffering the rows of Batch blocks. m holds the other limits.
func (cfg *Config) threadLimits(threads int) (batchMemory int, m task.Memory) {
	if cfg.Budget == 0 {
		return cfg.Room, cfg.Memory
	}
	perThread := int(cfg.Budget / 16 / int64(threads))
	return perThread, task.Memory{Rows: perThread, Input: perThread, Encoded: cfg.Memory.Encoded}
}
