package telemetry

import (
	"context"
	"net/http"
	"strconv"
	"strings"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
	"github.com/prometheus/client_golang/prometheus/promhttp"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// maxTasksWithMetrics is the most tasks that a module can have and still export per-task metrics. The limit saves
// memory in Prometheus.
const maxTasksWithMetrics = 256

// Metrics returns a Prometheus handler for the metrics of a node, its process and its workers.
func Metrics(node func(ctx context.Context) Node, workers func(ctx context.Context) []Worker) http.Handler {
	process := prometheus.NewRegistry()
	process.MustRegister(collectors.NewGoCollector(), collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}))
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		scrape := prometheus.NewRegistry()
		nodeCh := make(chan Node, 1)
		// Collect the node's and the workers' metrics concurrently, so that their timeouts do not add up.
		go func() { nodeCh <- node(r.Context()) }()
		reports, n := workers(r.Context()), <-nodeCh
		for i := range n.Replication {
			n.Replication[i].addLagging(reports)
		}
		scrape.MustRegister(workerCollector(reports), n)
		promhttp.HandlerFor(prometheus.Gatherers{process, scrape}, promhttp.HandlerOpts{}).ServeHTTP(w, r)
	})
}

// Node holds the metrics that a node can report without querying its workers.
type Node struct {
	HasLeader, IsLeader bool
	LiveNodes           int // includes this node
	Restarts            []Restarts
	Replication         []Replication
	Modules             []Module
	// Problems counts the problems that the node has found, by module and kind.
	Problems map[string]map[string]int
	// DiskSlow is also set whenever DiskStalled is set.
	//
	// CutLinks is the number of running nodes that are cut off from this node.
	DiskSlow, DiskStalled bool
	CutLinks              int
	// RefusedTokens counts the HTTP requests that were refused because of their token, by reason.
	RefusedTokens map[string]int64
}

// Module holds per-module metrics. A node can compute them without querying the workers.
type Module struct {
	Name string
	// Impaired counts the workers that are blocked by a stalled disk or a network partition.
	Impaired int
	// Damaged counts the replicas, or unreplicated workers, whose data is known to be damaged.
	Damaged int
}

// Restarts is the number of times that a node has restarted a worker after a crash or a freeze.
type Restarts struct {
	Module        string
	Worker, Count int
}

var (
	hasLeader      = desc("cluster_has_leader", "Whether this node knows of a cluster leader.")
	isLeader       = desc("node_is_leader", "Whether this node is the leader of the cluster.")
	refusedTokens  = desc("http_refused_tokens_total", "HTTP requests refused because of their token.", "reason")
	liveNodes      = desc("cluster_live_nodes", "Nodes that this node sees as alive, including itself.")
	workerRestarts = desc("worker_restarts_total", "Restarts of the worker after it crashed or stopped "+
		"responding.", workerLabels...)

	diskSlow       = desc("node_disk_slow", "Whether the disk of this node is slow or has stalled.")
	diskStalled    = desc("node_disk_stalled", "Whether the disk of this node has stopped completing writes.")
	cutLinks       = desc("node_cut_links", "Running nodes that this node cannot reach, or that cannot reach it.")
	moduleImpaired = desc("module_impaired_workers", "Workers that are blocked by a stalled disk or a cut link.", "module")
	moduleDamaged  = desc("module_damaged_copies", "Replicas or unreplicated workers with damaged data.", "module")
	moduleProblems = desc("module_problems", "Problems of the module that this node has found.", "module", "kind")
)

// Describe implements prometheus.Collector. It declares no metrics in advance, which allows Collect to send any metric.
func (Node) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (n Node) Collect(out chan<- prometheus.Metric) {
	out <- prometheus.MustNewConstMetric(hasLeader, prometheus.GaugeValue, boolToFloat(n.HasLeader))
	out <- prometheus.MustNewConstMetric(isLeader, prometheus.GaugeValue, boolToFloat(n.IsLeader))
	out <- prometheus.MustNewConstMetric(liveNodes, prometheus.GaugeValue, float64(n.LiveNodes))
	out <- prometheus.MustNewConstMetric(diskSlow, prometheus.GaugeValue, boolToFloat(n.DiskSlow))
	out <- prometheus.MustNewConstMetric(diskStalled, prometheus.GaugeValue, boolToFloat(n.DiskStalled))
	out <- prometheus.MustNewConstMetric(cutLinks, prometheus.GaugeValue, float64(n.CutLinks))
	for _, m := range n.Modules {
		gaugeSender(out, m.Name)(moduleImpaired, float64(m.Impaired))
		gaugeSender(out, m.Name)(moduleDamaged, float64(m.Damaged))
	}
	for module, kinds := range n.Problems {
		for kind, count := range kinds {
			gaugeSender(out, module)(moduleProblems, float64(count), kind)
		}
	}
	for _, r := range n.Replication {
		r.collect(out)
	}
	for reason, count := range n.RefusedTokens {
		out <- prometheus.MustNewConstMetric(refusedTokens, prometheus.CounterValue, float64(count), reason)
	}
	for _, r := range n.Restarts {
		out <- prometheus.MustNewConstMetric(workerRestarts, prometheus.CounterValue, float64(r.Count),
			strings.ToValidUTF8(r.Module, "?"), strconv.Itoa(r.Worker))
	}
}

// workerCollector is a Prometheus collector for worker reports.
type workerCollector []Worker

var _ prometheus.Collector = workerCollector(nil)

func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("ramaworkshop_"+name, help, labels, nil)
}

var (
	workerLabels = []string{"module", "worker"}
	threadLabels = []string{"module", "thread"}
	taskLabels   = []string{"module", "task"}
	depotLabels  = []string{"module", "worker", "depot"}
	topoLabels   = []string{"module", "worker", "topology"}

	workerUp      = desc("worker_up", "Whether the worker is responding.", workerLabels...)
	workerUptime  = desc("worker_uptime_seconds", "Time since the worker process started.", workerLabels...)
	workerMemory  = desc("worker_memory_bytes", "Resident memory of the worker process.", workerLabels...)
	workerBudget  = desc("worker_memory_budget_bytes", "Memory budget of the worker process.", workerLabels...)
	workerDisk    = desc("worker_disk_bytes", "Disk space used by the worker's data.", workerLabels...)
	workerDropped = desc("worker_dropped_appends_total", "NoAck appends of topologies that the worker gave up before "+
		"their depot had confirmed them.", workerLabels...)
	workerTurns = desc("worker_turn_seconds", "Time that a task thread spent running dataflow code for one group of "+
		"events.", workerLabels...)
	workerStores = desc("worker_store_seconds", "Time that a task thread took to store the writes from one group of "+
		"events.", workerLabels...)
	threadLate = desc("thread_stuck", "Whether the task thread is blocked by an event that does not end.",
		threadLabels...)
	threadRan = desc("thread_run_seconds_total", "Total time that the task thread spent running dataflow "+
		"code.", threadLabels...)
	threadStored = desc("thread_store_seconds_total", "Total time that the task thread spent waiting for "+
		"storage.", threadLabels...)
	threadWaiting = desc("thread_waiting_messages", "Messages queued for the task thread.", threadLabels...)
	taskEvents    = desc("task_events_total", "Messages processed by the task.", taskLabels...)
	taskRan       = desc("task_run_seconds_total", "Total time that the task spent running.", taskLabels...)
	depotAppended = desc("depot_appended_records_total", "Records appended to the depot.", depotLabels...)
	depotRecords  = desc("depot_records", "Records stored in the depot.", depotLabels...)
	topoEvents    = desc("topology_events_total", "Events run by the topology.", topoLabels...)
	topoHops      = desc("topology_hops_total", "Messages sent to tasks by the topology's events.", topoLabels...)
	topoWrites    = desc("topology_writes_total", "PState transforms performed by the topology.", topoLabels...)
	topoRecords   = desc("topology_processed_records_total", "Records processed, or queries answered, by the "+
		"topology.", topoLabels...)
	topoFailed = desc("topology_failed_attempts_total", "Failed processing attempts in the topology.", topoLabels...)
	topoTook   = desc("topology_duration_seconds",
		"Time taken to process one record, microbatch or query.", topoLabels...)
	topoBehind = desc("topology_behind_records", "Topology lag: depot records that have not been processed "+
		"yet.", topoLabels...)
	topoRunning = desc("topology_running_records", "Records or queries in progress.", topoLabels...)
	topoFailing = desc("topology_failing_records", "Records that have failed and are being retried.", topoLabels...)
)

// Describe implements prometheus.Collector. It describes nothing, because the set of metrics depends on the modules.
func (workerCollector) Describe(chan<- *prometheus.Desc) {}

// Collect implements prometheus.Collector.
func (t workerCollector) Collect(out chan<- prometheus.Metric) {
	for _, w := range t {
		w.collect(out)
	}
}

func (w *Worker) collect(out chan<- prometheus.Metric) {
	send := func(kind prometheus.ValueType, d *prometheus.Desc, v float64, labels ...string) {
		out <- prometheus.MustNewConstMetric(d, kind, v, w.labels(labels)...)
	}
	sendHistogram := func(d *prometheus.Desc, s *task.Histogram, labels ...string) {
		n, buckets := uint64(0), map[float64]uint64{}
		for i, c := range s.Counts[:len(s.Counts)-1] {
			n += uint64(c)
			buckets[task.HistogramBound(i).Seconds()] = n
		}
		out <- prometheus.MustNewConstHistogram(d, uint64(s.Count()), s.Sum.Seconds(), buckets, w.labels(labels)...)
	}
	const counter, gauge = prometheus.CounterValue, prometheus.GaugeValue
	self := strconv.Itoa(w.Worker)
	if w.Threads == nil {
		send(gauge, workerUp, 0, self)
		return
	}
	send(gauge, workerUp, 1, self)
	send(gauge, workerUptime, w.Up.Seconds(), self)
	send(gauge, workerMemory, float64(w.Memory), self)
	send(gauge, workerBudget, float64(w.MemoryBudget), self)
	send(counter, workerDropped, float64(w.DroppedAppends), self)
	send(gauge, workerDisk, float64(w.Disk), self)
	if w.Group != nil {
		w.Group.collect(out, w.Module, self)
	}
	all := w.Sum()
	sendHistogram(workerTurns, &all.Ran, self)
	sendHistogram(workerStores, &all.Stored, self)
	for _, t := range w.Threads {
		id := strconv.Itoa(t.Thread)
		send(gauge, threadLate, boolToFloat(t.Blocked()), id)
		send(counter, threadRan, t.Ran.Sum.Seconds(), id)
		send(counter, threadStored, t.Stored.Sum.Seconds(), id)
		send(gauge, threadWaiting, float64(t.Waiting), id)
		if w.NumTasks > maxTasksWithMetrics {
			continue
		}
		for _, one := range t.Tasks {
			send(counter, taskEvents, float64(one.Events), strconv.Itoa(one.Task))
			send(counter, taskRan, one.Ran.Seconds(), strconv.Itoa(one.Task))
		}
	}
	for i, d := range all.Depots {
		send(counter, depotAppended, float64(d.Appended), self, w.Depots[i])
		send(gauge, depotRecords, float64(d.Records), self, w.Depots[i])
	}
	for i, t := range all.Topologies {
		name := w.Topologies[i].Name
		send(counter, topoEvents, float64(t.Events), self, name)
		send(counter, topoHops, float64(t.Hops), self, name)
		send(counter, topoWrites, float64(t.Writes), self, name)
		send(counter, topoRecords, float64(t.Records), self, name)
		send(counter, topoFailed, float64(t.Failed), self, name)
		sendHistogram(topoTook, &t.Took, self, name)
		send(gauge, topoBehind, float64(t.Behind), self, name)
		send(gauge, topoRunning, float64(t.Running), self, name)
		send(gauge, topoFailing, float64(t.Failing), self, name)
	}
}

// labels returns a metric's label values: the module name, followed by the given values. It replaces invalid UTF-8,
// because the names come from user code.
func (w *Worker) labels(more []string) []string {
	out := []string{strings.ToValidUTF8(w.Module, "?")}
	for _, l := range more {
		out = append(out, strings.ToValidUTF8(l, "?"))
	}
	return out
}

func boolToFloat(b bool) float64 {
	if b {
		return 1
	}
	return 0
}
