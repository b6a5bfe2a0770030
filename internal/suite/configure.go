package suite

import (
	"flag"
	"os"
	"runtime"
	"runtime/debug"
	"slices"
	"strconv"
	"strings"
	"testing"
)

// Configure trades memory for speed in a package's tests. Call it from init or TestMain.
//
// At least the given number of parallel tests run at once, because many of them wait; -parallel overrides this. The
// default suite keeps temporary files in memory if it can, unless TMPDIR is set. The long suite and benchmarks use
// the disk.
func Configure(parallel int) {
	debug.SetGCPercent(400)
	testing.Init()
	if err := flag.Set("test.parallel", strconv.Itoa(max(parallel, runtime.GOMAXPROCS(0)))); err != nil {
		panic(err)
	}
	benchmarks := slices.ContainsFunc(os.Args, func(arg string) bool { return strings.HasPrefix(arg, "-test.bench") })
	if benchmarks || Long() || os.Getenv("TMPDIR") != "" {
		return
	}
	if dir := memoryDir(); dir != "" {
		os.Setenv("TMPDIR", dir)
	}
}
