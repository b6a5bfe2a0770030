package grade

import "reflect"

// A webServer is a process that calls the learner's functions. It has its own values of the learner's package
// variables, and so has the module. The zero value is a server that has not started yet.
type webServer struct {
	// values has an element for each of answer.serverVariables. While the server runs, it holds the module's values.
	values []reflect.Value
}

// exchange swaps the server's values with those in the variables. A second call undoes the first.
func (s *webServer) exchange() {
	for i, v := range answer.serverVariables {
		old := reflect.New(v.value.Type()).Elem()
		old.Set(v.value)
		v.value.Set(s.values[i])
		s.values[i].Set(old)
	}
}

// webServers starts the servers of one scenario.
type webServers struct {
	first *webServer
	// isShared, if not nil, selects variables that all servers share. That shows which one a failure depends on.
	isShared func(name string) bool
}

// start initializes the learner's package for a server, unless it has started already.
func (ws *webServers) start(s *webServer) {
	if s.values != nil || len(answer.serverVariables) == 0 {
		return
	}
	for _, v := range answer.serverVariables {
		s.values = append(s.values, reflect.New(v.value.Type()).Elem())
	}
	s.exchange()
	for _, initialize := range answer.initializers {
		initialize()
	}
	s.exchange()
	if ws.first == nil {
		ws.first = s
	}
	for i, v := range answer.serverVariables {
		if ws.isShared != nil && ws.isShared(v.name) {
			s.values[i] = ws.first.values[i]
		}
	}
}
