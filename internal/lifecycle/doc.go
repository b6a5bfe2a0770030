// Package lifecycle tests whole life cycles of a module against a model. It contains only tests.
//
// A seed generates a history: a list of steps that append records, edit the module's source, deploy it, inject faults
// and operate the cluster. Each version must either be refused with nothing changed, or preserve every acknowledged
// write, lookup and equality. A history runs in the simulator, or on the workers of package clustertest if it needs
// operations that the simulator lacks. A failing history is shrunk, and printed with the command that repeats it.
//
//	go test -tags medium ./internal/lifecycle -v -for 10m -first-seed 5000
package lifecycle
