// Package api is what nodes are asked, and how: calls with Go structs in JSON, over gRPC. The structs are what commands
// print with --json.
//
// A Client talks to one node, which passes on what others know better:
//
//	c, err := api.Dial("localhost:1973", nil)
//	nodes, err := c.Supervisors(ctx)
//	a, err := c.Do(ctx, &meta.Launch{Module: "todo", Source: source, Tasks: 4, Nodes: nodes})
//	m, err := c.Settled(ctx, "todo", a)       // it runs, or err says why not
//
// It does not talk to workers: their addresses are in the state.
package api
