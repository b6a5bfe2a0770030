package timelimit

import (
	"context"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

func TestMain(m *testing.M) { suite.MainWithoutLeaks(m) }

// Package sandbox tests what happens to a process that gets no CPU.
func TestLimitExpires(t *testing.T) {
	const d = 200 * time.Millisecond
	for name, wait := range map[string]func(context.Context){
		"blocked": func(ctx context.Context) { <-ctx.Done() },
		"computing": func(ctx context.Context) {
			for ctx.Err() == nil {
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			start := time.Now()
			ctx, cancel := WithTimeout(t.Context(), d)
			defer cancel()
			derived, cancel := WithTimeout(ctx, time.Hour)
			defer cancel()
			if left, ok := Remaining(derived); !ok || left > d {
				t.Errorf("Remaining = %v, %v; want at most %v", left, ok, d)
			}
			wait(derived)
			if derived.Err() != context.DeadlineExceeded || context.Cause(ctx) != context.DeadlineExceeded {
				t.Errorf("error %v, cause %v", derived.Err(), context.Cause(ctx))
			}
			if took := time.Since(start); took < d {
				t.Errorf("expired after only %v", took)
			}
		})
	}
}

func TestCancel(t *testing.T) {
	parent, cancelParent := context.WithCancel(context.Background())
	ctx, cancel := WithTimeout(parent, time.Hour)
	defer cancel()
	cancelParent()
	if <-ctx.Done(); ctx.Err() != context.Canceled {
		t.Errorf("got %v", ctx.Err())
	}
	if left, ok := Remaining(parent); ok {
		t.Errorf("a context without a limit has %v left", left)
	}
}
