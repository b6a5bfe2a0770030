package torture

import (
	"context"
	"errors"
	"time"
)

// hangTimeout is the default timeout for waiting on the cluster. Exceeding it counts as a hang.
const hangTimeout = 2 * time.Minute

// await retries f until it returns nil, for at most hangTimeout (see awaitWithin).
func await(ctx context.Context, what string, f func(ctx context.Context) error) error {
	return awaitWithin(ctx, hangTimeout, what, f)
}

// awaitWithin retries f until it returns nil or the time limit has passed. On timeout, it returns f's last error if
// that is a Violation, and otherwise a new Violation of the kind "hang".
func awaitWithin(ctx context.Context, limit time.Duration, what string, f func(ctx context.Context) error) error {
	limited, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	var last error
	for pause := 10 * time.Millisecond; ; pause = min(pause*3/2, 200*time.Millisecond) {
		err := f(limited)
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
