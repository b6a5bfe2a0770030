package program

import (
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/differs"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// differences returns the places at which definitions would behave differently on Rama.
func differences(c *interp.Checked, definitions []definition) []differs.Warning {
	var values []any
	for _, d := range definitions {
		values = append(values, d.value)
	}
	return differs.Check(differs.Options{IsLiteral: c.Source().IsLiteral}, values...)
}
