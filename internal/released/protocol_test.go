package released

import (
	"testing"

	"golang.org/x/mod/semver"

	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// A refusal names protocol.Release, so code that follows a release must not claim to be that release.
func TestReleaseIsTheNextOne(t *testing.T) {
	all := releases()
	if latest := all[len(all)-1].version; semver.Compare(protocol.Release, latest) <= 0 {
		t.Errorf("protocol.Release is %s, but %s has been released: set it to the next version", protocol.Release, latest)
	}
}
