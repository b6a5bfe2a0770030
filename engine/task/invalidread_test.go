package task

import (
	"errors"
	"io"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/path"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
	"github.com/ramaworkshop/ramaworkshop/internal/errcode"
)

func TestInvalidReadReachesTheClient(t *testing.T) {
	wrongType := errcode.WrongType.Errorf("not a number")
	for _, c := range []struct {
		name string
		err  error
		want bool
	}{
		{"wrong type", &path.Error{Reason: wrongType}, true},
		{"rejected", &path.Error{Reason: errors.New("division by zero"), Rejected: true}, true},
		{"large result", (&result{pool: &Results{}}).tooLarge(), true},
		{"storage", &path.Error{Reason: io.ErrUnexpectedEOF}, false},
		{"migration", &path.Error{Reason: pstate.MigrationError{Err: wrongType}}, false},
	} {
		_, err := CopyAnswer(nil, selectFailure(c.err))
		if got := errors.Is(err, ErrInvalidRead); got != c.want {
			t.Errorf("%s: matches ErrInvalidRead: got %v, want %v", c.name, got, c.want)
		}
		if !errors.As(err, new(*Failure)) || err.Error() != c.err.Error() {
			t.Errorf("%s: got %v, want a Failure with the message %v", c.name, err, c.err)
		}
	}
}
