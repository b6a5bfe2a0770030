package rest

import (
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/cluster/telemetry/monitoring"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// clientErrors lists the engine errors that are caused by an invalid request.
var clientErrors = []error{
	engine.ErrModuleNotFound, engine.ErrObjectNotFound, engine.ErrUnroutable, engine.ErrPrivate, engine.ErrDisallowed,
	value.ErrTooLarge, value.ErrTooDeep,
}

// isClientError reports whether err means that the request is invalid, rather than that a valid request failed.
func isClientError(err error) bool {
	return errors.As(err, new(*badRequest)) || !errors.As(err, new(*afterSendError)) &&
		slices.ContainsFunc(clientErrors, func(fault error) bool { return errors.Is(err, fault) })
}

// badRequest marks an error that is caused by an invalid request.
type badRequest struct{ error }

func (b *badRequest) Unwrap() error { return b.error }

func badf(format string, args ...any) error { return &badRequest{fmt.Errorf(format, args...)} }

// afterSendError wraps the error of an append that failed after its record was sent.
type afterSendError struct{ error }

func (u *afterSendError) Unwrap() error { return u.error }

// Failed is the response to a failed append.
type Failed = client.Failed

func failedAppend(err error) any {
	if isClientError(err) {
		return Failed{Error: err.Error(), Stored: new(bool)}
	}
	return client.FailedAppend(err, errors.As(err, new(*afterSendError)))
}

func failedRead(err error) any { return problem{err.Error()} }

func httpStatus(err error) int {
	switch {
	case errors.As(err, new(*badRequest)):
		return http.StatusBadRequest
	case errors.Is(err, meta.ErrNotFound), errors.Is(err, engine.ErrModuleNotFound),
		errors.Is(err, engine.ErrObjectNotFound), errors.Is(err, monitoring.ErrNone):
		return http.StatusNotFound
	}
	return http.StatusServiceUnavailable
}
