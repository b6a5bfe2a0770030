package main

import (
	"context"
	"io"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/rama/ramatest"
)

func TestReview(t *testing.T) {
	ramatest.Review(t, func(ctx context.Context) error {
		const session = "game chess 2\nalice chess 3\nbob go 4\nalice go 1\ntop\nof alice"
		return start(ctx, "", strings.NewReader(session), io.Discard)
	})
}
