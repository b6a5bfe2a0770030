// Package supervisor runs a node's workers, each in its own process. It restarts a crashed worker with
// exponential backoff, and no worker outlives the node.
//
// A worker reads its Spec from standard input as one line of JSON. It reports its status with these lines on
// standard output:
//
//	prepared           a successor (Spec.Successor) has checked its module or copied nearly all data,
//	                   and is waiting
//	prepared ADDRESS   the worker is waiting at ADDRESS for the data of a backup
//	copied             the worker has copied all data from the previous workers (Spec.Before)
//	failed REASON      the worker cannot run, and is about to exit
//	ready ADDRESS      the worker is serving at ADDRESS
//	leads JSON         a replica has become the leader or a follower, or has made progress as the leader;
//	                   JSON is a meta.Leadership
//	health JSON        the health of a running worker's data has changed; JSON is a meta.Health
//	stopped REASON     like "failed", but the cause is local to this replica, not in the module's code
//	damaged REASON     like "stopped", and the replica has to be replaced
//	pong               the worker is responsive
//	warn MESSAGE       a record or a microbatch has failed
//	outbox MESSAGE     NoAck appends of topologies are delayed or lost
//	alert              a retry has failed or a task thread is blocked, so the node should ask for problems
//
// The worker prints "pong" once at startup, and then after each "ping". It prints "alert" at most once a second.
// Neither line is logged. The "warn" and "outbox" lines are also copied to the node's own log, the former with a rate
// limit.
//
// All other output, including standard error, goes to the worker's log with the node's secrets removed (package
// redact). The supervisor sends these commands on standard input:
//
//	run                the previous worker has exited: open the data, then print "ready"
//	leave              finish in-flight work and exit with status 0; all workers of the module are stopping
//	leave alone        the same, but the module's other workers keep running
//	ping               answer "pong"; only sent to a worker that has printed "pong" before
//
// EOF on standard input means that the node has died, and the worker must exit immediately.
package supervisor
