package telemetry

// A sample is a Point that holds the gauges of one moment. Unlike the gauges of other Points, they are not multiplied
// by a duration. Samples are added up across workers, and an interval keeps the maximum of each gauge.

// Gauge is the position of a value in a sample. Samples are persisted, so add new gauges at the end.
type Gauge int

// The gauges of a sample.
const (
	GaugeRecords Gauge = iota // the stored records of a depot, and otherwise the lag
	GaugeWaiting              // queued messages
	GaugeMemory               // bytes
	GaugeDisk                 // bytes
)

// Samples returns the key of the series that holds the samples of the series k.
func (k Key) Samples() Key { return "samples/" + k }

// Sample returns the worker's part of each sample, by the key of the series that it describes.
func (w *Worker) Sample(node string) map[Key]Point {
	out, sum, lag := map[Key]Point{}, w.Sum(), int64(0)
	for i, d := range sum.Depots {
		out[OfDepot(w.Module, w.Depots[i])] = Point{d.Records}
	}
	for i, t := range sum.Topologies {
		out[OfTopology(w.Module, w.Topologies[i].Name)] = Point{t.Behind}
		lag += t.Behind
	}
	for _, k := range []Key{OfModule(w.Module), OfSummary(w.Module), OfWorker(w.Module, w.Worker), OfNode(node)} {
		out[k] = Point{lag, int64(sum.Waiting), w.Memory, w.Disk}
	}
	return out
}

// Sample returns the follower's part of each sample, by the key of the series that it describes.
func (u Usage) Sample() map[Key]Point {
	p := Point{GaugeMemory: u.Memory, GaugeDisk: u.Disk}
	return map[Key]Point{OfModule(u.Module): p, OfSummary(u.Module): p, OfNode(u.Node): p}
}

// Max returns the element-wise maximum of two samples, whose lengths may differ.
func (p Point) Max(o Point) Point {
	out := make(Point, max(len(p), len(o)))
	copy(out, p)
	for i, n := range o {
		out[i] = max(out[i], n)
	}
	return out
}
