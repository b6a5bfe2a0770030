package task

import (
	"fmt"

	"github.com/cespare/xxhash/v2"

	"github.com/ramaworkshop/ramaworkshop/engine/depot"
	"github.com/ramaworkshop/ramaworkshop/engine/pstate"
)

// A catalog tells clients and other modules how to route messages to a module. It lists the module's objects, such as
// depots and PStates, in index order. It contains none of the module's code.

// catalogVersion is the version of the format that EncodeCatalog writes. Workers store the catalogs of the modules that
// they mirror, so DecodeCatalog also reads every earlier version. These versions changed the format:
//   - Version 2 added schemas.
//   - Version 3 added Source.Types.
//   - Version 9 added Source.Handlers.
//   - Version 12 added RecordTypes.
const catalogVersion = 12

// EncodeCatalog appends to b the catalog of p, a description of the module for other processes.
func EncodeCatalog(b []byte, p *Program) []byte { return encodeCatalog(b, p, catalogVersion) }

func encodeCatalog(b []byte, p *Program, version int) []byte {
	w := &wire{p: p, b: b}
	integer(w, &version)
	w.catalog(p, version)
	return w.b
}

// Sum returns a fingerprint of the compiled program. Processes with the same fingerprint understand each other's task
// messages.
//
// A hash of the source code would not suffice, because the same source can compile to different programs. For example,
// a module may declare its depots by ranging over a Go map, whose order is random.
//
// The fingerprint uses catalog version 1, which omits schemas, because messages do not depend on them.
func (p *Program) Sum() uint64 {
	h := xxhash.New()
	h.Write(encodeCatalog(nil, p, 1))
	for i := range p.topologies() {
		p.Topology(i).Unit.Describe(h)
	}
	return h.Sum64()
}

// DecodeCatalog decodes the output of EncodeCatalog. The resulting Program has everything that a client needs. It
// contains none of the module's code, so it cannot be run.
func DecodeCatalog(b []byte) (*Program, error) {
	p := &Program{Elsewhere: true}
	w := &wire{p: p, reads: true, b: b}
	version := 0
	if integer(w, &version); w.err == nil && (version < 1 || version > catalogVersion) {
		return nil, fmt.Errorf("unsupported module catalog version %d: this program supports versions up to %d", version,
			catalogVersion)
	}
	w.catalog(p, version)
	if err := w.end(); err != nil {
		return nil, err
	}
	if p.Tasks < 1 || p.Threads < 1 || p.Threads > p.Tasks {
		return nil, ErrCodec
	}
	return p, nil
}

func (w *wire) catalog(p *Program, version int) {
	w.text(&p.Name)
	integer(w, &p.ID)
	integer(w, &p.Tasks)
	integer(w, &p.Threads)
	each(w, &p.Depots, func(in *wire, d *Depot) {
		if in.reads {
			d.Definition = &depot.Definition{}
		} else {
			d = &Depot{Definition: d.Definition, Mirror: d.Mirror, Routed: d.needsCode() || d.partitionsMigrated()}
		}
		in.text(&d.Name)
		in.flag(&d.Global)
		in.flag(&d.Disallow)
		integer(in, &d.Every)
		in.text(&d.By)
		in.text(&d.Field)
		in.flag(&d.Routed)
		in.mirror(&d.Mirror)
		if in.reads && d.Field != "" {
			d.Partition = depot.HashBy("", d.Field)
		}
	})
	each(w, &p.PStates, func(in *wire, s *PState) {
		if in.reads {
			s.Definition = &pstate.Definition{}
		} else {
			s = &PState{Definition: s.Definition, Owner: s.Owner, Mirror: s.Mirror, Routed: s.Routed || s.KeyPartitioner != nil}
		}
		in.text(&s.Name)
		in.flag(&s.Global)
		in.flag(&s.Private)
		integer(in, &s.Owner)
		in.flag(&s.Routed)
		in.mirror(&s.Mirror)
		if version > 1 {
			in.schema(&s.Schema)
		}
	})
	each(w, &p.Streams, func(in *wire, s *Stream) {
		in.text(&s.Name)
		in.sources(&s.Sources, version)
	})
	each(w, &p.Microbatches, func(in *wire, m *Microbatch) {
		in.text(&m.Name)
		in.sources(&m.Sources, version)
	})
	each(w, &p.QueryMirrors, func(in *wire, m *QueryMirror) {
		in.text(&m.Name)
		in.text(&m.Module)
		in.text(&m.Object)
	})
	each(w, &p.Queries, func(in *wire, q *Query) {
		inputs, routed := q.Inputs, q.Routed
		if q.Program != nil {
			inputs, routed = q.Program.Inputs(), q.Program.Leads()
		}
		in.text(&q.Name)
		integer(in, &inputs)
		in.flag(&routed)
		if in.reads {
			q.Inputs, q.Routed = inputs, routed
		}
	})
	if version > 11 && w.reads {
		w.bytes(&p.RecordTypes.Encoded)
	} else if version > 11 {
		w.bytes(new(p.RecordTypes.Encode()))
	}
}

// mirror encodes or decodes a Mirror. *m is nil if the object is not a mirror.
func (w *wire) mirror(m **Mirror) {
	optional(w, m, func(in *wire, m *Mirror) {
		in.text(&m.Module)
		in.text(&m.Object)
	})
}

// schema encodes or decodes a schema. *s may be nil: a mirror's schema is unknown if the mirrored module was not
// running.
func (w *wire) schema(s **pstate.Schema) {
	var v any
	if !w.reads {
		v = (*s).Value()
	}
	if w.value(&v); w.reads && w.err == nil {
		var err error
		*s, err = pstate.ReadSchema(v)
		w.fail(err)
	}
}

func (w *wire) sources(ss *[]Source, version int) {
	each(w, ss, func(in *wire, s *Source) {
		in.below(&s.Depot, len(in.p.Depots))
		in.text(&s.ID)
		if version > 2 {
			each(in, &s.Types, (*wire).text)
		}
		if version > 8 {
			each(in, &s.Handlers, (*wire).text)
			in.flag(&s.HandlersKnown)
		}
	})
}
