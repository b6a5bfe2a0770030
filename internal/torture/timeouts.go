package torture

import (
	"context"
	"errors"
	"time"
)

// patience is the default timeout for waiting on the cluster. Exceeding it counts as a hang.
const patience = 2 * time.Minute

// await calls try() until it returns nil, for up to two minutes (the patience constant). On timeout, await returns a
// Violation of the kind "hang". If the last error from try() is itself a Violation, await returns that error instead.
func await(ctx context.Context, what string, try func(ctx context.Context) error) error {
	return awaitWithin(ctx, patience, what, try)
}

// awaitWithin calls try() until it returns nil, or until the time limit has passed. It reports a timeout in the same
// way as await.
func awaitWithin(ctx context.Context, limit time.Duration, what string, try func(ctx context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var last error
	for pause := 10 * time.Millisecond; ; pause = min(pause*3/2, 200*time.Millisecond) {
		err := try(limited)
		if err == nil {
			return nil
		}
		if last == nil || limited.Err() == nil {
			last = err
		}
		if sleep(limited, pause) != nil {
			break
		}
	}
	switch {
	case ctx.Err() != nil:
		return context.Cause(ctx)
	case errors.As(last, new(*Violation)):
		return last
	}
	return violation("hang", "waited %v for %s: %v", limit.Round(time.Second), what, last)
}

func sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
