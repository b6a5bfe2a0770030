package lessons

import "slices"

// postponed maps a built-in chapter to the chapter after which it is taken. Chapters keep their numbers, because those
// are part of the paths in learners' folders.
var postponed = map[string]string{"production": "capstone"}

// StudyOrder returns the chapters in the order in which a learner takes them.
func StudyOrder(chapters []*Chapter) []*Chapter {
	order := slices.Clone(chapters)
	for _, c := range chapters {
		from, to := slices.Index(order, c), slices.IndexFunc(order, func(o *Chapter) bool { return o.ID == c.after })
		if c.after != "" && to > from {
			order = slices.Insert(slices.Delete(order, from, from+1), to, c)
		}
	}
	return order
}
