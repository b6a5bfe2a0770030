package rama_test

import "runtime/debug"

// Run the garbage collector less often. These tests allocate a lot but have a small live heap. With the default
// setting, the collector would run almost continuously.
func init() { debug.SetGCPercent(400) }
