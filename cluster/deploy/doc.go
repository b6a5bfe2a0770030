// Package deploy launches, updates and scales modules, and drains nodes, from the client's side.
//
// Each operation checks what it can locally, submits one command to the conductors (package meta), and waits for the
// result. Package bundle prepares the module's source. The conductors and supervisors do the rest of the work, so a
// submitted command completes even if the client exits.
package deploy
