package task

// Held counts the records in the thread's memory. It returns the number in progress (open), and the number fetched from
// mirrors (kept).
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
