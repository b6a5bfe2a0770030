package program

import "runtime/debug"

// These tests allocate much but keep little, so by default the garbage collector would run almost continuously.
func init() { debug.SetGCPercent(400) }
