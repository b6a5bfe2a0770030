package prompt

import (
	"context"

	"github.com/ramaworkshop/ramaworkshop/exercises"
	"github.com/ramaworkshop/ramaworkshop/internal/live"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/lessons"
)

// Unavailable is the message for a front end whose Config is the zero value.
const Unavailable = `The prompt is not available here. Run "ramaworkshop repl" in a shell.`

// Config configures the prompt. With the zero value, there is none.
type Config struct {
	// Read returns the files of the program that a file or directory belongs to.
	Read func(file string) ([]exercises.File, error)
	// Cluster returns the address that OpenCluster uses by default in that program, or "".
	Cluster func(file string) string
	// Help returns Markdown about a term or a name, or "" if there is none.
	Help func(word string) string
	// Parse reads the command lines for a real cluster.
	Parse clustercmd.Parser

	Start func(context.Context, live.Options) (Console, error) // replaces live.Open in tests
}

// Open starts a live run of the program of a file, of a sample, or of both. o has the options of the front end.
func (c Config) Open(
	ctx context.Context, file string, sample *lessons.Sample, o live.Options,
) (_ Console, err error) {
	o.Sample, o.Simulated, o.Interactive, o.Help, o.Parse = sample, true, true, c.Help, c.Parse
	if file != "" {
		o.Read, o.Address = func() ([]exercises.File, error) { return c.Read(file) }, c.Cluster(file)
		if o.Files, err = o.Read(); err != nil {
			return nil, err
		}
	}
	if c.Start != nil {
		return c.Start(ctx, o)
	}
	return live.Open(ctx, o)
}
