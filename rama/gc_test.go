package rama_test

import "runtime/debug"

// These tests allocate much and keep little. With so small a heap, the default setting collects almost continuously.
func init() { debug.SetGCPercent(400) }
