package merge_test

import (
	"os"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/program"
)

// These tests reach the merge through a workshop folder, with a real grader. Those that open the folder of an earlier
// release are in internal/released.

const (
	removeList  = learner.RemoveList
	analytics   = learner.Analytics
	firstUpdate = learner.FirstUpdate
	places      = learner.Places
)

func TestMain(m *testing.M) {
	program.ServeIfChild()
	suite.Configure(2)
	os.Exit(m.Run())
}
