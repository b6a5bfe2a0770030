package browse

import (
	"context"
	"maps"
	"sync"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

const (
	// maxPreviewBytes is the approximate size to which a page shortens a depot record.
	maxPreviewBytes = 4 << 10
	// minBatch is the number of records in the first request for a page, and in each one after a large record.
	minBatch = 10
	// previewTTL is how long the previews of a partition are kept after their last use.
	previewTTL = time.Minute
)

// Previews keeps the beginnings of the large records on the latest page of each depot partition, so that a refresh does
// not transfer them again. The zero value is empty, and a nil *Previews keeps nothing.
type Previews struct {
	mu    sync.Mutex
	pages map[previewKey]previewPage
}

type previewKey struct {
	version, depot string
	task           int
}

type previewPage struct {
	records map[int64]Record // by offset; not changed once it is stored
	at      time.Time
}

func (p *Previews) load(key previewKey) map[int64]Record {
	if p == nil {
		return nil
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	maps.DeleteFunc(p.pages, func(_ previewKey, page previewPage) bool { return time.Since(page.at) > previewTTL })
	return p.pages[key].records
}

func (p *Previews) store(key previewKey, records map[int64]Record) {
	if p == nil {
		return
	}
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.pages == nil {
		p.pages = map[previewKey]previewPage{}
	}
	p.pages[key] = previewPage{records, time.Now()}
}

// preview shortens a large record.
func (r Record) preview() Record {
	if value.Size(r.Value) > maxPreviewBytes {
		r.Value, r.isShortened = value.Beginning(r.Value, new(maxPreviewBytes)), true
	}
	return r
}

// Preview reads the offsets [from, to) of a depot partition, and shortens the large records. After an error, the next
// call does not transfer the large records that this one has read.
func (r *Reader) Preview(ctx context.Context, depot string, task int, from, to int64) (records []Record, err error) {
	key, large := previewKey{r.Version, depot, task}, map[int64]Record{}
	for offset, record := range r.Previews.load(key) {
		if from <= offset && offset < to {
			large[offset] = record
		}
	}
	defer r.Previews.store(key, large)
	for batch := int64(minBatch); from < to; {
		if large[from].isShortened {
			records = append(records, large[from])
			from++
			continue
		}
		end := from + 1
		for end < min(to, from+batch) && !large[end].isShortened {
			end++
		}
		read, err := r.Source.Records(ctx, depot, task, from, end)
		if err != nil {
			return nil, err
		}
		from, batch = end, minBatch*(end-from)
		for _, record := range read {
			record = record.preview()
			if record.isShortened {
				large[record.Offset], batch = record, minBatch
			}
			records = append(records, record)
		}
	}
	return records, nil
}
