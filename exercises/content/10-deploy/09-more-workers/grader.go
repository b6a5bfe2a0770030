//go:build exercise

package main

import "github.com/ramaworkshop/ramaworkshop/exercises/grade"

const scale = `
  ramaworkshop scale --module TodoAppModule --threads 4 --workers 3`

func Grade(t *grade.T) {
	d, ok := look(t)
	if !ok {
		return
	}
	ok = false
	t.Check("the app has a worker for each node and a thread for each task", func(k *grade.C) {
		m := d.app
		failed := ""
		for _, o := range d.Log {
			if o.Module == app && o.What == "scale" {
				failed = o.Failed
			}
		}
		switch {
		case d.away() != nil:
			k.Fail("worker-away", "A worker on %s is not running. To restart the stopped nodes, run:%s", d.away().Node, up)
		case m.Threads == 4 && len(m.Workers) == 3 && !d.scaled():
			k.Fail("launched-anew", "The app was launched with 4 threads and 3 workers, so it started without data. Only "+
				"scaling keeps the data. Sign up alice if she has no profile, and then scale the app down and up again:\n"+
				"  ramaworkshop scale --module TodoAppModule --threads 2 --workers 2%s", scale)
		case m.Threads == 4 && len(m.Workers) == 3:
			ok = true
		case failed != "":
			k.Fail("scale-failed", "The last attempt to scale the app failed, so it is running as before: "+
				"%s%s", failed, d.again(scale))
		case !d.scaled():
			k.Fail("not-scaled", "The app still has %d threads and %d workers. Scale it, so that it keeps its data.",
				m.Threads, len(m.Workers))
		default:
			k.Fail("other-numbers", "The app's thread and worker counts are %d and %d; expected 4 and 3. If you omit a flag, "+
				"that count stays unchanged. Run:%s", m.Threads, len(m.Workers), scale)
		}
	})
	if !ok || !d.keptAlice() {
		return
	}
	t.Check("you know how far the app can scale", func(k *grade.C) {
		switch {
		case MostThreads == 4:
		case MostThreads == -1:
			k.Fail("unanswered", "The app is running on all three nodes. To finish, answer the question in your file by "+
				"setting MostThreads.")
		case MostThreads > 4:
			k.Fail("idle-threads", "You answered %d. A task always runs on a single thread, so that the task's events never "+
				"overlap. With 4 tasks, a fifth thread would have no task to run.", MostThreads)
		default:
			k.Fail("threads-for-more", "You answered %d, but the app can use more threads than that. With so few threads, at "+
				"least one thread runs several tasks. An additional thread could take over one of those tasks.", MostThreads)
		}
	})
}
