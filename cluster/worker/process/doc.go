// Package process is the main function of a worker process.
//
// A node's supervisor starts the process and controls it through standard input and output. [Main] reads the worker's
// configuration, loads the module with a [Loader], and runs a worker.Worker until the supervisor orders it to
// stop. It also applies the module's dynamic options and logs failing records, at a limited rate.
//
// This package must not import the interpreter. An import would link the interpreter into the binary of every compiled
// module.
//
// The process answers the supervisor's heartbeats even while the module is busy. It exits when its standard input
// closes, so a worker does not outlive its node.
package process
