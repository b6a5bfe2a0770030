package client

import (
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

// StoredOptions decodes the dynamic options that the conductors have stored for a module. The result is never nil, so
// that it replaces the options in a worker's data (see engine.Launch.Options).
func StoredOptions(m *meta.Module) ([]engine.Option, error) {
	out := []engine.Option{}
	for _, o := range m.Options {
		v, err := valuejson.Parse(o.Value, valuejson.Plain)
		if err != nil {
			return nil, fmt.Errorf("option %s: %w", o.Name, err)
		}
		out = append(out, engine.Option{Target: o.Target, Name: o.Name, Value: v})
	}
	return out, nil
}
