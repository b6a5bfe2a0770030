package task

// Held returns how many records a thread keeps in memory: those of open trees, and those of mirrors.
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
