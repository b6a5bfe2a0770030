// Package meta defines the metadata of a cluster and the commands that change it: the modules and their sources, the
// node of each worker, dynamic options, HTTP tokens and the audit log. It contains only values, so clients can use it
// without linking a Raft library. Package conductor replicates these values.
//
// A [State] is immutable. [State.Apply] executes a [Command] and returns the next State. An [Instance] is one
// deployment of a module. An update or a scaling operation prepares a new instance beside the old one, and each
// operation advances when the workers report their states:
//
//	operation   condition                                       effect
//	launch      all workers are serving                         the module is running
//	update      all new workers are prepared                    the old workers stop
//	            the old workers have exited                     the new workers open the data
//	            all new workers have started                    the update is final; they process events
//	scale       all new workers have copied most of the data    the old workers stop
//	            those have exited, and the copy is complete     the new workers serve
//	destroy     all workers have exited                         the module is removed
//
// Supervisors are not told to start or stop workers. Each one watches the State and reconciles its node's processes
// with it.
//
// Invariants:
//   - Apply is deterministic. The time and the list of live nodes are part of the command.
//   - A command that is retried with the same ID takes effect once.
//   - Instance numbers increase and are never reused.
//   - A failure before the old workers stop does not affect them. A scaling operation does not change their data, so
//     they can resume after any failure that occurs before the new workers serve.
//   - An update is rolled back only while its instance is provisional ([Module.Provisional]).
//   - The JSON encodings of State and Command are stored formats, which later releases must be able to read.
package meta
