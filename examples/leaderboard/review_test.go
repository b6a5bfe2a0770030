package main

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) { ramatest.Review(t, Main) }
