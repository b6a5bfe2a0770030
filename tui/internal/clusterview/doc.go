// Package clusterview watches the cluster of a workshop folder, and draws it as a pane.
//
// Watching and drawing are separate. A [Cluster], normally [Local], does the network I/O. It reports either a
// [Snapshot] of the nodes and modules, or an [Object], which is a sample of one depot or PState. A [View] draws the
// latest report and does no I/O. The caller runs the watch in a goroutine and passes each report to the View.
//
// The overview has three parts: a picture of the nodes with their workers and replicas, a list of the modules, and the
// history. The picture and the list each have several levels of detail, and use the highest level that fits.
//
// The history combines two sources. Operations, such as launches, come from the cluster's log. Other events, such as
// restarts and elections, are found by comparing consecutive snapshots. Throughput is also computed from consecutive
// snapshots.
//
// Watching must not burden or modify the cluster: it only reads, samples have a fixed maximum size, and polling slows
// down when responses are slow. Text from the cluster is escaped before it is drawn.
package clusterview
