package clusterview

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/cluster/status"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/internal/analysis/idnames"
	"github.com/ramaworkshop/ramaworkshop/internal/browse"
	"github.com/ramaworkshop/ramaworkshop/internal/live/clustercmd"
	"github.com/ramaworkshop/ramaworkshop/internal/plural"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/draw"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/inspector"
	"github.com/ramaworkshop/ramaworkshop/tui/internal/runview"
)

// Data is the run that shows the latest Sample in the Partitions and PStates panes.
type Data struct {
	*runview.Run
	Sample  Sample
	changes map[partitionKey]change
	// Names outlives the samples, so that a name keeps its meaning.
	Names  *idnames.Table
	reader *browse.Reader // of the last sample that had one
}

type partitionKey struct {
	object string
	task   int
}

// A change holds the contents of a partition before its latest change, and the time at which the change was seen.
type change struct {
	before Partition
	at     time.Time
}

// markWindow is how much older than the newest change a marked change can be. It spans more than one sample, because a
// record and its writes can arrive in different samples.
const markWindow = 5 * sampleInterval / 2

// maxNames is the number of IDs beyond which those that are no longer shown lose their names.
const maxNames = 20_000

// NewData returns a Data without a sample.
func NewData() *Data {
	return &Data{Run: runview.New(runview.Cluster), Names: idnames.New(), reader: &browse.Reader{}}
}

// Update shows a sample, and marks its differences from the previous one. The marks stay until the next change.
func (d *Data) Update(s Sample) {
	previous := d.Sample
	sameModule := len(s.Tasks) > 0 && len(s.Tasks) == len(previous.Tasks) && s.Module == previous.Module
	if !sameModule {
		d.changes, previous.Tasks = map[partitionKey]change{}, nil
	}
	changed := false
	for n, t := range previous.Tasks {
		for name, now := range s.Tasks[n].Partitions {
			before, known := t.Partitions[name]
			if now.Err != nil { // keep the last data, as when a worker dies during a request
				before.Err = now.Err
				s.Tasks[n].Partitions[name] = before
			} else if known && browse.Differs(before.Page, now.Page) {
				d.changes[partitionKey{name, n}], changed = change{before, s.At}, true
			}
		}
	}
	if changed {
		maps.DeleteFunc(d.changes, func(_ partitionKey, c change) bool { return s.At.Sub(c.at) > markWindow })
	}
	if s.Module != previous.Module && previous.Module != "" {
		d.Records.Close()
		d.Entries.Close()
		d.PStates.Object = 0
	}
	d.Sample = s
	if s.Reader != nil {
		d.reader = s.Reader
	}
	t := s.travel(d.changes)
	d.Names.Limit(maxNames)
	d.Names.AddEntries(t.All)
	t.Keys.UseNames(d.Names)
	d.Load(t, nil, "")
}

// Placeholder explains why the panes have nothing to show, or returns "".
func (d *Data) Placeholder() string {
	switch {
	case d.Sample.Err != nil && len(d.Sample.Problems) > 0:
		return escapeText(d.Sample.Problems[0].Text) + " " + inspector.Sentence(d.Sample.Err.Error())
	case d.Sample.Err != nil:
		return draw.Capitalize(escapeText(d.Sample.Err.Error())) + "."
	case d.Sample.Program == nil:
		return draw.BusyGlyph + " Reading from the cluster."
	}
	return ""
}

// Status names the module, counts its problems and gives the time of the sample. Without problems, it can name
// a partition that cannot be read instead.
func (d *Data) Status() string {
	s := d.Sample
	if len(s.Tasks) == 0 {
		return ""
	}
	name := draw.Title.Render(value.Escape(s.Module))
	sampled := draw.Muted.Render(" · sampled at " + s.At.Local().Format(time.TimeOnly))
	if len(s.Problems) > 0 {
		name += draw.Failure.Render(" has " + plural.Count(len(s.Problems), "problem"))
	}
	for n, t := range s.Tasks {
		if err := t.Err(); err != nil && !t.IsOld && len(s.Problems) == 0 {
			return draw.Failure.Render(value.Escape(fmt.Sprintf("✗ task %d: %v", n, err)))
		}
	}
	return name + sampled
}

// NextModule returns the module after the sampled one. There must be at least one.
func (s Sample) NextModule() string {
	return s.Modules[(slices.Index(s.Modules, s.Module)+1)%len(s.Modules)]
}

// Catalog returns the names in the sample and the top-level keys that the panes have read, for completion.
func (d *Data) Catalog() clustercmd.Catalog {
	s := d.Sample
	c := clustercmd.Catalog{Modules: s.Modules, Nodes: s.LocalNodes, Program: s.Program, Paths: map[string][]string{}}
	add := func(name string, p browse.Page) {
		for _, e := range p.Elements {
			path := ""
			switch key := e.Key.(type) {
			case string:
				path = fmt.Sprintf("Key(%q)", key)
			case int64, uuid.UUID:
				path = fmt.Sprintf("Key(%v)", key)
			}
			if path != "" && p.Kind == value.KindMap && !slices.Contains(c.Paths[name], path) {
				c.Paths[name] = append(c.Paths[name], path)
			}
		}
	}
	if open := d.Entries.Place; len(open.Keys) == 0 {
		add(open.Object, d.Entries.Page)
	}
	for _, t := range s.Tasks {
		for name, p := range t.Partitions {
			add(name, p.Page)
		}
	}
	return c
}

// Nodes returns the node of each task, or "" for one without a leader.
func (s Sample) Nodes() (nodes []string) {
	if s.Instance == nil {
		return nil
	}
	layout := s.Instance.Layout()
	for task := range s.Instance.Tasks {
		nodes = append(nodes, status.NodeOf(s.Instance, layout.WorkerOfTask(task)))
	}
	return nodes
}

// Setting returns what a sample knows about the module's tasks and topologies.
func (s Sample) Setting() inspector.Setting {
	setting := inspector.Setting{Nodes: s.Nodes(), Unreachable: s.Reader == nil, Unchecked: s.Problems == nil}
	if s.Program != nil {
		setting.Holdups = status.Holdups(s.Program, s.Problems)
	}
	return setting
}

// Reader returns the reader of the inspectors. They can move and return even if the module is unreachable.
func (d *Data) Reader() *browse.Reader { return cmp.Or(d.Sample.Reader, d.reader.Unreachable()) }

// Setting returns what the inspectors need to draw the data. It names each ID when that is first drawn.
func (d *Data) Setting() inspector.Setting {
	s := d.Sample.Setting()
	s.Objects = d.reader.Objects
	s.Printer.Names, s.Warning = d.Names.Show, d.Placeholder()
	return s
}
