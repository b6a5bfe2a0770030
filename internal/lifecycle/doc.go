// Package lifecycle tests whole life cycles of a module against a model. It contains only tests.
//
// A seed generates a history: a list of steps that append records, edit the module's source, deploy it, inject faults
// and operate the cluster. The simulated user has the default settings and ignores warnings. Each version must either
// be refused with nothing changed, or preserve every acknowledged write, lookup and equality. A history runs in the
// simulator, or on the workers of package clustertest if it needs operations that the simulator lacks. A failing
// history is shrunk, and printed with the command that repeats it.
//
// An edit that only refactors the module must be accepted.
//
// The histories of a second module, Ledger, also detect needless refusals. They confirm the damage that a refusal
// describes, and compare its counts with the data. The migrations of Ledger are not idempotent, so its data shows
// whether one was abandoned or repeated. Both modules must accept their own code after confirmed damage.
//
//	go test -tags medium ./internal/lifecycle -v -for 10m -first-seed 5000
package lifecycle
