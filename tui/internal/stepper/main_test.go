package stepper

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestMain(m *testing.M) { suite.MainWithoutLeaks(m) }
