package task

// Held counts the depot records in the thread's memory: those in progress, and those fetched from mirrored depots.
func (th *Thread) Held() (inProgress, mirrored int) {
	for _, t := range th.tasks {
		if t == nil {
			continue
		}
		for _, s := range t.streams {
			inProgress += s.books.Pending()
			for i := range s.sources {
				if w := s.sources[i].away; w != nil {
					mirrored += len(w.kept)
				}
			}
		}
	}
	return inProgress, mirrored
}
