package status

import (
	"errors"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// Ready returns nil if at least one worker of the named module is available, and is not blocked by a stalled disk or a
// network partition. If the name is empty, Ready checks the whole cluster. The cluster is ready if any module is ready,
// or if no module is expected to be running.
//
// Anyone can request this check without authenticating, so the error must not reveal which modules exist.
func Ready(s *meta.State, module string) error {
	unavailable := func(m *meta.Module) bool {
		if m == nil || m.Now() == nil {
			return true
		}
		for n, w := range m.Now().Workers {
			if Available(w) && impairedWorker(m.Now(), n) == "" {
				return false
			}
		}
		return true
	}
	if module != "" {
		if m := s.Modules[module]; unavailable(m) {
			if m != nil && RowOf(m).Impaired > 0 {
				return fmt.Errorf("the running workers of module %q are blocked by a stalled disk or a cut link", module)
			}
			return fmt.Errorf("module %q has no running workers", module)
		}
		return nil
	}
	down := false
	for _, m := range s.Modules {
		switch {
		case m.State == meta.Failed, m.State == meta.Launching, m.State == meta.Destroying:
		case !unavailable(m):
			return nil
		default:
			down = true
		}
	}
	if down {
		return errors.New("no module has a running worker")
	}
	return nil
}
