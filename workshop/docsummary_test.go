package workshop_test

import (
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/workshop"
)

func TestAbout(t *testing.T) {
	const rama = "github.com/ramaworkshop/ramaworkshop/rama"
	for _, c := range []struct{ pkg, typeName, name string }{
		{rama, "", "HashPartition"}, {rama, "Depot", "Append"}, {rama, "", "Cluster"}, {rama, "", "Key"},
		{rama, "", "All"}, {rama + "/ops", "", "Inc"}, {rama + "/aggs", "", "Count"},
	} {
		if got := workshop.About(c.pkg, c.typeName, c.name); !strings.Contains(got, " ") {
			t.Errorf("about %s.%s%s it says %q", c.pkg, c.typeName, c.name, got)
		}
	}
	if got := workshop.About(rama, "", "Nothing"); got != "" {
		t.Errorf("about a name that is not there it says %q", got)
	}
}
