package timelimit

import (
	"os"
	"time"
)

// ExitStatus is the exit status of a process that has reached its limit.
const ExitStatus = 73

const variable = "RAMAWORKSHOP_TIME_LIMIT"

// ExitAfter makes the process exit with ExitStatus after d of charged time, unless stop is called first.
func ExitAfter(d time.Duration) (stop func()) { return AfterFunc(d, func() { os.Exit(ExitStatus) }) }

// Env returns an environment entry that applies ExitAfter to a child process that imports this package. The limit also
// covers the initialization of the child's main package.
func Env(d time.Duration) string { return variable + "=" + d.String() }

func init() {
	if d, err := time.ParseDuration(os.Getenv(variable)); err == nil {
		os.Unsetenv(variable)
		ExitAfter(d)
	}
}
