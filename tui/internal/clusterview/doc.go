// Package clusterview watches a real cluster, draws the Cluster pane, and supplies the cluster's data to other panes.
//
// Watching and drawing are separate. A [Cluster], normally [Real], does the network I/O. It reports either a [Snapshot]
// of the nodes and modules, which a [View] draws, or a [Sample] of one module, which [Data] converts to a run for the
// Partitions pane. Neither does any I/O. The caller runs each watch in a goroutine and passes on the reports. A sample
// also has the reader with which the inspectors reach all of the data.
//
// The overview has three parts: a picture of the nodes with their workers and replicas, a list of the modules, and the
// history. The picture and the list each have several levels of detail, and use the highest level that fits.
//
// The history combines two sources. Operations, such as launches, come from the cluster's log. Other events, such as
// restarts and elections, are found by comparing consecutive snapshots. Throughput is also computed from consecutive
// snapshots.
//
// Watching must not burden or modify the cluster: it only reads, a sample has only what the lanes can show, and
// polling slows down when responses are slow. Text from the cluster is escaped before it is drawn.
package clusterview
