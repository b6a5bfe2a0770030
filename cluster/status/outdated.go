package status

import (
	"encoding/json"
	"fmt"

	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/protocol"
)

// minutelyMonitoring is the hash of the monitoring module's source in v0.2.0, which stores no point per 10 seconds.
const minutelyMonitoring = "959c3a9ae21d7a20bb736228b04bd17db4c2c3ff33a650d11a78150c62f979ff"

// outdated returns the problem of a module whose stored code does not fit this release, or nil.
func outdated(m *meta.Module) *Problem {
	i := m.Now()
	switch {
	case i == nil || i.Leaving || m.Next() != nil:
		return nil
	case i.Binary.OtherProtocol():
		update := updateCommand(m)
		var args meta.Args
		if json.Unmarshal(i.Args, &args) == nil && args.Module != "" {
			update = append(update, "--module", args.Module)
		}
		return &Problem{
			Kind: WorkerUnavailable,
			Text: fmt.Sprintf("The module was compiled with ramaworkshop %v, and cannot run on %v.", i.Binary.Version(),
				protocol.Own),
			Remedies: []Remedy{{
				Text: `Require the nodes' release in its go.mod, as "ramaworkshop link" does, and update it. ` +
					"The data is kept.",
				Command: update,
			}},
		}
	case i.Source == minutelyMonitoring:
		return &Problem{
			Kind: ModuleOutdated,
			Text: "This version of the monitoring module stores nothing for the charts of the last 5 minutes.",
			Remedies: []Remedy{{
				Text:    "Update it. The series are kept.",
				Command: command("deploy", "--action", "update", "--system-module", "monitoring"),
			}},
		}
	}
	return nil
}
