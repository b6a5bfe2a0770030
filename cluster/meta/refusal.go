package meta

import (
	"fmt"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/internal/near"
)

// Refusal is the error for a rejected command. A rejected command leaves the state unchanged. errors.Is compares
// Refusals by Kind, so it also recognizes a Refusal that was received over RPC.
type Refusal struct {
	Kind string `json:"kind"`
	Text string `json:"text"`
}

// The kinds of refusal, for use with errors.Is.
var (
	ErrNotFound    = &Refusal{Kind: "not found", Text: "module not found"}
	ErrExists      = &Refusal{Kind: "exists", Text: "module already exists"}
	ErrBusy        = &Refusal{Kind: "busy", Text: "another operation on the module is in progress"}
	ErrParallelism = &Refusal{Kind: "parallelism", Text: "invalid combination of tasks, threads and workers"}
	ErrNodes       = &Refusal{Kind: "nodes", Text: "not enough nodes"}
	ErrNeeded      = &Refusal{Kind: "needed", Text: "another module depends on this module"}
	ErrSource      = &Refusal{Kind: "source", Text: "invalid module source"}
	ErrVersion     = &Refusal{Kind: "version", Text: "the state was modified concurrently"}
	ErrToken       = &Refusal{Kind: "token", Text: "unknown or invalid token"}
	ErrFormat      = &Refusal{Kind: "format", Text: "the data was written by a newer release of ramaworkshop"}
)

// Error returns r.Text.
func (r *Refusal) Error() string { return r.Text }

// Is reports whether target is a Refusal of the same kind.
func (r *Refusal) Is(target error) bool {
	t, ok := target.(*Refusal)
	return ok && t.Kind == r.Kind
}

func refuse(kind *Refusal, format string, args ...any) error {
	return &Refusal{Kind: kind.Kind, Text: fmt.Sprintf(format, args...)}
}

func notFound(name string, names []string) error {
	switch suggestion := near.Name(name, names); {
	case suggestion != "":
		return refuse(ErrNotFound, "module %q not found; did you mean %q?", name, suggestion)
	case len(names) == 0:
		return refuse(ErrNotFound, "module %q not found: the cluster has no modules yet, so launch it first", name)
	}
	return refuse(ErrNotFound, "module %q not found; available modules: %s", name, strings.Join(names, ", "))
}
