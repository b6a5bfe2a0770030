package social

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) {
	suite.OnlyLong(t)
	ramatest.Review(t, Main)
}
