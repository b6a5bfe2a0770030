package task

import "context"

// SetPost says where a scheduler takes what comes from outside of turns.
func SetPost(e *Env, post func(m Message)) { e.Post = post }

// CallNow calls the function of an Async, and tells the task what it returned.
func (m *Async) CallNow() { m.Complete(m.Run(context.Background())) }

// SendNow gives a message to the other module.
func (m *Away) SendNow(e *Env) { m.Deliver(e, func(g Group, m Message) { g.Send(m) }) }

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
