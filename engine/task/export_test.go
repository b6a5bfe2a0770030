package task

// Held counts the depot records in the thread's memory. The first result counts the records that are being processed.
// The second counts the records fetched from mirrored depots.
func (th *Thread) Held() (open, kept int) {
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			open += s.books.Pending()
			for i := range s.sources {
				if w := s.sources[i].away; w != nil {
					kept += len(w.kept)
				}
			}
		}
	}
	return open, kept
}
