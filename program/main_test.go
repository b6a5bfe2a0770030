package program_test

import (
	"testing"

	"go.uber.org/goleak"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// A learner's goroutine may wait for ever: outside of tests it ends with the process that runs the program.
func TestMain(m *testing.M) {
	program.ServeIfChild()
	suite.MainWithoutLeaks(m,
		goleak.IgnoreAnyFunction("github.com/ramaworkshop/ramaworkshop/interp/internal/host.(*Host).Go.func1"))
}
