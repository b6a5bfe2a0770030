package sizes

import (
	"os"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestPasses(t *testing.T) { t.Log("noise") }

func TestFew(t *testing.T) { t.Error("size", suite.Few(t, 1, 2)) }

func TestSubtest(t *testing.T) {
	t.Run("inner", func(t *testing.T) {
		t.Parallel()
		suite.OnlyMedium(t)
		t.Error("medium ran")
	})
}

func TestCrashes(t *testing.T) {
	t.Log("last words")
	os.Exit(1)
}
