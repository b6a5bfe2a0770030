package lessons

import (
	"fmt"
	"slices"
)

// Route is a subset of the built-in lessons and exercises, for a class with limited time. It keeps the order of the
// chapters. A nil *Route includes everything.
type Route struct {
	ID, Title string
	Blocks    []Block
	// Tour is set if the route begins with the tour. The time of the first block includes it.
	Tour bool
	// Follows is the ID of the route that a learner takes before this one, or "".
	Follows string
	// FinaleChapter is the ID of the chapter that ends with the [Finale], or "".
	FinaleChapter string
}

// Block is the part of a route that lies in one chapter.
type Block struct {
	Chapter string
	Day     int // the day of the class, starting at 1; 0 if the route is not divided into days
	// Minutes is the estimated time to read the lessons and solve the exercises, without breaks. It was not measured
	// with learners.
	Minutes int
	// Lessons and Exercises select parts of the chapter by ID. If Lessons is empty, the whole chapter is selected.
	// The lessons are taken in this order. One of another chapter is postponed to this block, with its exercises.
	Lessons, Exercises []string
}

// FullRoute is the ID of the route that includes the whole course.
const FullRoute = "full"

// CoreRoute is the ID of the route that follows Rama's own workshop. The tour recommends it.
const CoreRoute = "core"

// DesignRoute is the ID of the route that follows [CoreRoute].
const DesignRoute = "design"

// Routes returns the routes through the built-in course. docs/teaching.md describes them.
func Routes() []*Route { return routes }

// FindRoute returns the route with the given ID, or nil.
func FindRoute(id string) *Route {
	if i := slices.IndexFunc(routes, func(r *Route) bool { return r.ID == id }); i >= 0 {
		return routes[i]
	}
	return nil
}

var routes = []*Route{
	{ID: FullRoute, Title: "The whole course", Blocks: []Block{
		{Chapter: "overview", Minutes: 50},
		{Chapter: "depots", Minutes: 40},
		{Chapter: "streams", Minutes: 85},
		{Chapter: "pstates", Minutes: 115},
		{Chapter: "dataflow", Minutes: 165},
		{Chapter: "todo-app", Minutes: 165},
		{Chapter: "microbatches", Minutes: 115},
		{Chapter: "going-further", Minutes: 225},
		{Chapter: "your-own", Minutes: 370},
		{Chapter: "deploy", Minutes: 135},
		{Chapter: "design-for-scale", Minutes: 245},
		{Chapter: "capstone", Minutes: 355},
		{Chapter: "production", Minutes: 115},
		{Chapter: "next-steps", Minutes: 20},
	}},
	{ID: "half-day", Title: "The core concepts, in four hours with breaks", Tour: true, Blocks: []Block{
		{
			Chapter: "overview", Minutes: 25,
			Lessons:   []string{"first-module", "one-platform", "tasks", "running-a-module", "the-goal"},
			Exercises: []string{"first-module"},
		},
		{
			Chapter: "depots", Minutes: 10,
			Lessons:   []string{"logs", "partitioners"},
			Exercises: []string{"hash-and-global"},
		},
		{
			Chapter: "streams", Minutes: 35,
			Lessons:   []string{"stream-topologies", "hops", "routing", "depot-partitioning", "streams-review"},
			Exercises: []string{"find-the-counts", "mend-the-counts"},
		},
		{
			Chapter: "pstates", Minutes: 30,
			Lessons:   []string{"shapes", "selects", "filters", "transforms", "subindexing", "range-queries"},
			Exercises: []string{"four-queries", "four-edits"},
		},
		{
			Chapter: "dataflow", Minutes: 20,
			Lessons:   []string{"emitting", "functions", "taking-apart", "branches", "who-goes-on"},
			Exercises: []string{"arithmetic"},
		},
		{
			Chapter: "todo-app", Minutes: 40,
			Lessons:   []string{"the-data", "two-places"},
			Exercises: []string{"create-user", "edit-profile-field", "create-list"},
		},
		{
			Chapter: "microbatches", Minutes: 15,
			Lessons:   []string{"at-least-once"},
			Exercises: []string{"exactly-once"},
		},
		{
			Chapter: "deploy", Minutes: 25,
			Lessons:   []string{"nodes", "local-cluster", "launch", "from-a-shell"},
			Exercises: []string{"three-nodes", "launch-the-app", "sign-up"},
		},
		{
			Chapter: "next-steps", Minutes: 10,
			Lessons: []string{"moving-to-rama"},
		},
	}},
	{ID: "two-day", Title: "From the first module to replication", Blocks: []Block{
		{Chapter: "overview", Day: 1, Minutes: 50},
		{Chapter: "depots", Day: 1, Minutes: 40},
		{Chapter: "streams", Day: 1, Minutes: 85},
		{
			Chapter: "pstates", Day: 1, Minutes: 90,
			Lessons: []string{
				"shapes", "refusals", "selects", "filters", "transforms", "subindexing", "range-queries",
				"pstates-review",
			},
			Exercises: []string{"build-the-value", "schema-errors", "four-queries", "four-edits", "subindex"},
		},
		{
			Chapter: "dataflow", Day: 1, Minutes: 105,
			Lessons: []string{
				"emitting", "functions", "once-and-last", "taking-apart", "branches", "who-goes-on", "recursion",
				"loops", "what-and-where", "hopping-loops", "dataflow-review",
			},
			Exercises: []string{
				"predict-the-prints", "arithmetic", "repair-functions", "predict-the-branches", "fib",
				"explode-map", "predict-the-places",
			},
		},
		{
			Chapter: "todo-app", Day: 2, Minutes: 125,
			Lessons: []string{
				"the-data", "two-places", "ask-first", "items", "order", "the-last-owner", "todo-app-review",
			},
			Exercises: []string{
				"create-user", "edit-profile-field", "create-list", "share-list", "add-todo", "edit-todo",
				"move-todo", "delete-todo", "remove-list",
			},
		},
		{
			Chapter: "microbatches", Day: 2, Minutes: 70,
			Lessons: []string{
				"at-least-once", "once-and-for-each", "aggregators", "batches", "own-aggregators", "beside-the-app",
				"microbatches-review",
			},
			Exercises: []string{"exactly-once", "orders", "analytics"},
		},
		{
			Chapter: "going-further", Day: 2, Minutes: 45,
			Lessons:   []string{"next-to-the-data", "migrations", "going-further-review"},
			Exercises: []string{"cart-total", "cents"},
		},
		{
			Chapter: "deploy", Day: 2, Minutes: 80,
			Lessons: []string{
				"nodes", "local-cluster", "launch", "from-a-shell", "from-a-program", "a-node-dies", "update", "migrate",
				"deploy-review",
			},
			Exercises: []string{
				"three-nodes", "launch-the-app", "sign-up", "shopping", "lose-a-node", "first-update", "places",
			},
		},
		{
			Chapter: "production", Day: 2, Minutes: 50,
			Lessons:   []string{"elections", "replicas", "failover", "production-review"},
			Exercises: []string{"election", "replicate", "kill-the-leader"},
		},
	}},
	{ID: CoreRoute, Title: "Build and deploy the to-do app", Tour: true, FinaleChapter: "deploy", Blocks: []Block{
		{
			Chapter: "overview", Minutes: 25,
			Lessons:   []string{"first-module", "one-platform", "tasks", "overview-review"},
			Exercises: []string{"first-module"},
		},
		{
			Chapter: "depots", Minutes: 25,
			Lessons:   []string{"logs", "partitioners", "depots-review"},
			Exercises: []string{"find-the-partition", "hash-and-global"},
		},
		{
			Chapter: "streams", Minutes: 60,
			Lessons: []string{
				"running-a-module", "stream-topologies", "hops", "routing", "depot-partitioning", "the-goal",
				"streams-review",
			},
			Exercises: []string{"find-the-counts", "mend-the-counts", "route-selects", "partition-in-depot"},
		},
		{
			Chapter: "pstates", Minutes: 40,
			Lessons:   []string{"shapes", "selects", "filters", "transforms", "pstates-review"},
			Exercises: []string{"build-the-value", "four-queries", "four-edits"},
		},
		{
			Chapter: "dataflow", Minutes: 20,
			Lessons:   []string{"emitting", "functions", "branches", "dataflow-review"},
			Exercises: []string{"arithmetic"},
		},
		{
			Chapter: "todo-app", Minutes: 110,
			Lessons: []string{
				"the-data", "subindexing", "two-places", "ask-first", "items", "who-goes-on", "order", "the-last-owner",
				"todo-app-review",
			},
			Exercises: []string{
				"create-user", "edit-profile-field", "create-list", "share-list", "add-todo", "edit-todo",
				"move-todo", "delete-todo", "remove-list",
			},
		},
		{
			Chapter: "microbatches", Minutes: 20,
			Lessons:   []string{"at-least-once", "aggregators", "beside-the-app", "microbatches-review"},
			Exercises: []string{"analytics"},
		},
		{
			Chapter: "your-own", Minutes: 45,
			Lessons:   []string{"from-an-empty-file", "what-records-carry", "briefs", "your-own-review"},
			Exercises: []string{"fishing-contest"},
		},
		{
			Chapter: "deploy", Minutes: 40,
			Lessons:   []string{"nodes", "local-cluster", "launch", "from-a-shell", "watch", "update", "deploy-review"},
			Exercises: []string{"three-nodes", "launch-the-app", "sign-up", "first-update"},
		},
		{Chapter: "next-steps", Minutes: 5, Lessons: []string{"conclusion"}},
	}},
	{ID: DesignRoute, Title: "Design larger backends", Follows: CoreRoute, Blocks: []Block{
		{
			Chapter: "going-further", Minutes: 75,
			Lessons:   []string{"range-queries", "next-to-the-data", "batches", "best-of-all", "one-page"},
			Exercises: []string{"subindex", "prices", "cart-total", "top-three", "my-lists"},
		},
		{
			Chapter: "your-own", Minutes: 55,
			Lessons:   []string{"further", "following-a-decision"},
			Exercises: []string{"bike-hire"},
		},
		{
			Chapter: "design-for-scale", Minutes: 45,
			Lessons:   []string{"hot-keys"},
			Exercises: []string{"viral-post"},
		},
		{
			Chapter: "capstone", Minutes: 70,
			Lessons:   []string{"seeks", "choosing-topologies", "one-viral-key", "design-review"},
			Exercises: []string{"petitions"},
		},
	}},
}

// Contents returns the route's title, and the route that it follows, if any.
func (r *Route) Contents() string {
	if r.Follows == "" {
		return r.Title
	}
	return r.Title + ", after " + r.Follows
}

// HasLesson reports whether a lesson of a chapter is on the route.
func (r *Route) HasLesson(chapter, id string) bool {
	return r.has(chapter, func(b Block) bool { return slices.Contains(b.Lessons, id) })
}

// HasExercise reports whether an exercise of a chapter is on the route.
func (r *Route) HasExercise(chapter, id string) bool {
	return r.has(chapter, func(b Block) bool { return slices.Contains(b.Exercises, id) })
}

// HasChapter reports whether any part of a chapter is on the route.
func (r *Route) HasChapter(chapter string) bool {
	return r.has(chapter, func(b Block) bool { return b.Chapter == chapter })
}

// HasFinale reports whether the route has the finale. The whole course does not.
func (r *Route) HasFinale() bool { return r != nil && r.FinaleChapter != "" }

func (r *Route) has(chapter string, match func(b Block) bool) bool {
	return r == nil || slices.ContainsFunc(r.Blocks, func(b Block) bool {
		return b.Chapter == chapter && b.Lessons == nil || match(b)
	})
}

// Minutes returns the estimated time of the whole route.
func (r *Route) Minutes() (sum int) {
	for _, b := range r.Blocks {
		sum += b.Minutes
	}
	return sum
}

// FormatMinutes formats an estimated time, as in "1 h 20 min".
func FormatMinutes(minutes int) string {
	switch h, m := minutes/60, minutes%60; {
	case h == 0:
		return fmt.Sprintf("%d min", m)
	case m == 0:
		return fmt.Sprintf("%d h", h)
	default:
		return fmt.Sprintf("%d h %d min", h, m)
	}
}
