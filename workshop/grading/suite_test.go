package grading

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func init() { suite.Configure(4) }

func TestMain(m *testing.M) { suite.MainWithoutLeaks(m) }
