// Package clusterview watches the cluster of a workshop folder, and draws it as a pane.
//
// The package has two halves that share only data. A [Cluster], normally [Local], blocks on the network and reports a
// [Snapshot] of the nodes and modules, or an [Object] with a sample of one depot or PState. A [View] draws the latest
// report and does no I/O. The caller runs the watch in a goroutine and passes each report to the View.
//
// The overview has three parts: a picture of the nodes with their workers and replicas, a list of the modules, and the
// history. The picture and the list each have several levels of detail, and use the highest level that fits.
//
// The cluster logs only operations, such as launches. The View derives the other events of its history, such as a
// worker's restart or an election, by comparing consecutive snapshots. It derives throughput in the same way.
//
// Watching must not burden or modify the cluster: it only reads, samples have a fixed maximum size, and polling slows
// down when responses are slow. Text from the cluster is escaped before it is drawn.
package clusterview
