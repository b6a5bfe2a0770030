package grade

import (
	"slices"

	"github.com/ramaworkshop/ramaworkshop/internal/snapshot"
)

// A webServer is a process that calls the learner's functions. It has its own values of the learner's package variables.
// The zero value is a server that has just started.
type webServer struct {
	saved []*snapshot.Snapshot
}

// webServers imitates several processes in one, by exchanging the values of the variables.
type webServers struct {
	active *webServer
	// separate has the variables of which each server has its own value. The others are shared, to find out which one a
	// failure depends on.
	separate []*variable
	// changed has the names of the variables that some call has changed.
	changed []string
}

// reset gives all variables their initial values.
func (ws *webServers) reset() {
	*ws = webServers{separate: answer.serverVariables}
	for _, v := range ws.separate {
		v.initial.Restore()
	}
}

// activate gives the variables the values that they have on a server.
func (ws *webServers) activate(s *webServer) {
	old := ws.active
	ws.active = s
	if old == s || old == nil {
		return
	}
	old.saved = nil
	for _, v := range ws.separate {
		old.saved = append(old.saved, snapshot.Take(v.value))
	}
	for i, v := range ws.separate {
		v.initial.Restore()
		if s.saved != nil {
			s.saved[i].Restore()
		}
	}
}

func (ws *webServers) noteChanges() {
	for _, v := range ws.separate {
		if !slices.Contains(ws.changed, v.name) && v.initial.Changed() {
			ws.changed = append(ws.changed, v.name)
		}
	}
}
