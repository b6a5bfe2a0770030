//go:build exercise

package main

import (
	"errors"
	"fmt"
	"sort"
	"strconv"
	"strings"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

const tasks = 4

func Grade(t *grade.T) {
	t.Advise(remedies...)
	ctx := t.Context()
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(ctx, Social, Launch{Tasks: tasks, Threads: 2}))
	events, users := c.Depot("Social", "*events"), c.PState("Social", "$$users")
	e := expected{map[string]Set{}, map[string]map[int]string{"ada": {}, "bob": {}}}
	for _, event := range eventsOf(int(t.Seed())) {
		_, err := events.Append(ctx, event)
		explainEvent(t, event, err)
		t.NoError("records are processed", err)
		e.happen(event)
	}
	if t.DiagnoseSign("followers", "posts") {
		t.Check("follows and posts are stored", func(k *grade.C) { k.True(false, "") })
		return
	}
	r := &report{t: t, users: users}
	whole := r.writes()
	stored := expected{map[string]Set{}, map[string]map[int]string{}}
	for _, user := range []string{"ada", "bob"} {
		elems, err := users.Select(ctx, Key(user, "followers"), All)
		t.NoError("followers can be read", err)
		stored.followers[user] = Set(elems)
		m := r.followers(user, elems, e.followers[user])
		if m.code == "" {
			m = whole
		}
		r.equal("the followers of "+user, Set(elems), e.followers[user], nil, m)

		entries, err := users.Select(ctx, Key(user, "posts"), All)
		t.NoError("posts can be read", err)
		posts := map[int]string{}
		for _, entry := range entries {
			posts[int(entry.([]any)[0].(int64))] = entry.([]any)[1].(string)
		}
		stored.posts[user] = posts
		r.equal("the posts of "+user, posts, e.posts[user], nil, whole)
	}
	// The paths are judged by what is there.
	r.counts(stored)
	r.posts(stored)
	if r.first == "" {
		r.followsSelf(events)
	}
	if r.first == "" {
		t.Separately(readsLittle)
	}
}

// readsLittle measures the two paths on a user with many followers and posts.
func readsLittle(t *grade.T) {
	const many = 40
	ctx, c := t.Context(), t.ClusterWith(CountCost)
	t.NoError("the module launches", c.Launch(ctx, Social, Launch{Tasks: 1}))
	for i := range many {
		for _, event := range []any{Follow{"ada", strconv.Itoa(i)}, Post{"ada", i, "Hello"}} {
			_, err := c.Depot("Social", "*events").Append(ctx, event)
			t.NoError("records are processed", err)
		}
	}
	rowsRead := func(path []Nav) int {
		t.NoError("records are processed", c.ResetCost())
		_, err := c.PState("Social", "$$users").Select(ctx, path...)
		t.NoError("posts can be read", err)
		cost, err := c.Cost("Social", "select $$users")
		t.NoError("posts can be read", err)
		return int(cost.RowsRead)
	}
	t.Check("FollowerCount reads only the size", func(k *grade.C) {
		if n := rowsRead(FollowerCount("ada")); n >= many {
			k.Fail("everyone-read", "The count is correct, but the path reads %d rows to count %d followers, and a user may "+
				"have millions. The size is stored with the set, so applying View(ops.Count) to the set takes only one "+
				"read.", n, many)
		}
	})
	t.Check("PostsBefore reads only n posts", func(k *grade.C) {
		if n := rowsRead(PostsBefore("ada", many, 3)); n >= many {
			k.Fail("every-post-read", "The result is correct, but the path reads %d rows to select 3 of %d posts, and there "+
				"may be millions.", n, many)
		}
	})
}

// followsSelf checks a Follow and an Unfollow in which the user and the follower are the same. It also checks that the
// last Unfollow keeps the user's posts.
func (r *report) followsSelf(events *Depot) {
	_, err := events.Append(r.t.Context(), Post{"zoe", 0, ""})
	r.t.NoError("records are processed", err)
	for _, step := range []struct {
		event any
		want  L
	}{{Follow{"zoe", "zoe"}, L{"zoe"}}, {Unfollow{"zoe", "zoe"}, L{}}} {
		_, err := events.Append(r.t.Context(), step.event)
		r.t.NoError("records are processed", err)
		got, err := r.users.Select(r.t.Context(), Key("zoe", "followers"), All)
		r.equal("users can follow themselves", got, step.want, err, mistake{code: "self-ignored", why: fmt.Sprintf(
			"After %v, the followers of zoe are wrong. The handlers must also work if *by is *user.", Value(step.event))})
	}
	got, err := r.users.Select(r.t.Context(), PostsBefore("zoe", 1, 1)...)
	r.equal("a user without followers has posts", got, L{""}, err, mistake{code: "post-missing", why: "zoe posted an " +
		"empty text at time 0. Then she gained and lost a follower. PostsBefore must still select that post."})
}

// mistake is what was recognised, and where.
type mistake struct {
	code, why, at string
	event         int64
}

// report gives each check the finding of its own mistake. Only the first can stand beside want and
// got; the others say in words what came.
type report struct {
	t     *grade.T
	users *PState
	first string
}

// diagnose makes a mistake the first, if it is.
func (r *report) diagnose(m mistake) {
	if r.first == "" {
		r.first = m.code
		r.t.DiagnoseAt(m.at, m.event, m.code, "%s", m.why)
	}
}

func (r *report) equal(name string, got, want any, err error, m mistake) {
	if err == nil && Equal(got, want) {
		r.t.Check(name, func(k *grade.C) {})
		return
	}
	if m.code == "" {
		m.code, m.why = "something-else", "The result is incorrect."
	}
	if err != nil {
		m.why += " Error: " + err.Error()
	}
	r.diagnose(m)
	r.t.Check(name, func(k *grade.C) {
		switch {
		case err != nil:
			k.Fail(m.code, "%s", m.why)
		case m.code != r.first:
			k.Fail(m.code, "%s\nGot %v; expected %v.", m.why, Value(got), Value(want))
		}
		k.Equal(got, want, "%s", m.why)
	})
}

// expected is what the users have after the events so far.
type expected struct {
	followers map[string]Set
	posts     map[string]map[int]string
}

func eventsOf(n int) []any {
	fan := func(i int) string { return "fan" + strconv.Itoa((n+i)%9) }
	out := []any{
		Post{"bob", 5, "b5"}, Follow{"bob", "eve"}, Post{"ada", 10, "a10"}, Unfollow{"bob", "eve"},
		Unfollow{"ada", "stranger"}, Follow{"ada", "bob"}, Follow{"bob", "ada"}, Follow{"ada", "bob"},
	}
	for i := 2; i <= 8; i++ {
		out = append(out, Post{"ada", 10 * i, "a" + strconv.Itoa(10*i)}, Follow{"ada", fan(i)})
	}
	return append(out, Unfollow{"ada", fan(4)}, Post{"bob", 9, "b9"}, Post{"bob", 2, "b2"})
}

// unfollowed reports whether somebody has unfollowed a user, and not come back.
func unfollowed(n int, user string, by any) bool {
	out := false
	for _, event := range eventsOf(n) {
		if f, ok := event.(Follow); ok && f.User == user && by == f.By {
			out = false
		}
		if f, ok := event.(Unfollow); ok && f.User == user && by == f.By {
			out = true
		}
	}
	return out
}

func (e expected) happen(event any) {
	switch v := event.(type) {
	case Follow:
		e.followers[v.User] = append(e.without(v.User, v.By), v.By)
	case Unfollow:
		e.followers[v.User] = e.without(v.User, v.By)
	case Post:
		e.posts[v.User][v.Time] = v.Text
	}
}

func (e expected) without(user, by string) Set {
	out := Set{}
	for _, f := range e.followers[user] {
		if f != by {
			out = append(out, f)
		}
	}
	return out
}

// before returns the texts of a user's posts before a time, oldest first.
func (e expected) before(user string, time int) L {
	out := L{}
	for i := 0; i < time; i++ {
		if text := e.posts[user][i]; text != "" {
			out = append(out, text)
		}
	}
	return out
}

// explainEvent says what an event that fails means.
func explainEvent(t *grade.T, event any, err error) {
	if err == nil {
		return
	}
	var te *TopologyError
	text := err.Error()
	if errors.As(err, &te) {
		text = te.Text
	}
	_, follow := event.(Follow)
	switch e := grade.Inspect(err); {
	case e.Name == "AfterElem" || follow && e.Got == "List":
		t.Diagnose("set-is-no-list", "The followers are a set, but your path treats them as a list. Error: %s", text)
	case e.Code == "wrong-type" && e.Got == "Set", follow && (e.Name == "Key" || e.Got == "Map"):
		t.Diagnose("set-has-no-keys", "Your path looks up a key in the followers, but a set has elements, not keys. Error: %s",
			text)
	case !follow && e.Got == "nil":
		t.Diagnose("nil-in-a-set", "Your path reaches the correct element, but replaces it with nil, which a set cannot "+
			"contain. Error: %s", text)
	}
}

// writes is the check of how much each write is of; it returns what is wrong with them.
func (r *report) writes() mistake {
	m := r.wholeWrite()
	if m.code != "" {
		r.diagnose(m)
	}
	r.t.Check("each write touches only one element", func(k *grade.C) {
		if m.code != "" && m.code != r.first {
			k.Fail(m.code, "%s", m.why)
		}
		k.True(m.code == "", "%s", m.why)
	})
	return m
}

// wholeWrite is what it means that a write is of more than an element.
func (r *report) wholeWrite() mistake {
	var large grade.Write
	followers, posts, plain := false, false, false
	for _, w := range r.t.Writes("$$users") {
		switch {
		case len(w.Path) == 2 && w.Path[1] == "followers" && w.New == nil:
			return mistake{"everyone-removed", "Your Unfollow handler removes all followers: it removes the set instead " +
				"of one element.", w.At, w.Event}
		case len(w.Path) == 2 && w.Path[1] == "followers":
			large, followers = w, true
			plain = plain || keeps(w.Old, w.New)
		case len(w.Path) == 2 && w.Path[1] == "posts":
			large, posts = w, true
		case len(w.Path) == 1 && w.New == nil:
			return mistake{"user-removed", "Your Unfollow handler removes the user and all of their data.", w.At, w.Event}
		case len(w.Path) == 1:
			large = w
			followers = followers || grade.Field(w.New, "followers") != nil
			posts = posts || grade.Field(w.New, "posts") != nil
			plain = true
		}
	}
	whole := fmt.Sprintf("The last such write stored %v.", Value(large.New))
	switch {
	case followers && !plain:
		return mistake{"followers-replaced", "In your code, each write replaces the whole set, so the set contains only " +
			"the most recent follower.", large.At, large.Event}
	case followers && posts:
		return mistake{"nothing-subindexed", "Nothing is subindexed, so each event reads and rewrites all of the user's " +
			"data as a single value. " + whole, large.At, large.Event}
	case followers:
		return mistake{"followers-not-subindexed", "Posts are now written individually, but the set of followers is not " +
			"subindexed. For each Follow record, the topology reads and rewrites the whole " +
			"set. " + whole, large.At, large.Event}
	case posts:
		return mistake{"posts-not-subindexed", "For each Post record, your topology reads and rewrites all of the user's " +
			"posts, because they are stored as a single value. If you subindex the map of posts, each post is written " +
			"separately. " + whole, large.At, large.Event}
	}
	return mistake{}
}

// keeps reports whether a set that is written as a whole has more than one element, and one that was
// there: it was read before.
func keeps(old, now any) bool {
	before, _ := old.(Set)
	after, _ := now.(Set)
	for _, b := range before {
		for _, a := range after {
			if Equal(a, b) && len(after) > 1 {
				return true
			}
		}
	}
	return false
}

// followers recognises why a set of followers is another one.
func (r *report) followers(user string, got []any, want Set) mistake {
	left := len(got) > 0
	for _, by := range got {
		left = left && unfollowed(int(r.t.Seed()), user, by)
	}
	if left {
		return mistake{code: "events-turned", why: "Your set contains only users who have unfollowed. A Follow record " +
			"must add the follower, and an Unfollow record must remove the follower."}
	}
	written := false
	for _, w := range r.t.Writes("$$users") {
		if len(w.Path) > 0 && grade.TaskOf(w.Path[0], tasks) != w.Task {
			if w.Path[0] != "ada" && w.Path[0] != "bob" {
				return mistake{"other-way-round", fmt.Sprintf("%v is stored as the user being followed, but is actually the "+
					"follower. As a result, the data is also on the wrong task. In a Follow record, *by is the follower and *user "+
					"is the user being followed.", w.Path[0]), w.At, w.Event}
			}
			return mistake{"on-another-task", fmt.Sprintf("The followers of %v are written on task %d, but clients read them "+
				"from task %d. The depot is partitioned by user, so every event already starts on the correct task and needs no "+
				"partitioner.", w.Path[0], w.Task, grade.TaskOf(w.Path[0], tasks)), w.At, w.Event}
		}
		written = written || len(w.Path) > 1 && w.Path[1] == "followers" || grade.Field(w.New, "followers") != nil
	}
	switch {
	case !written:
		return mistake{code: "nobody-added", why: "Your handler for Follow does not add any followers. To add an element " +
			"to a set, use NoneElem followed by TermVal. SetElem visits only elements that are already in the set."}
	case len(got) > len(want):
		return mistake{code: "still-follows", why: `Users who have unfollowed are still in the set. SetElem("*by") ` +
			"navigates to an element of a set, and None removes it."}
	}
	return mistake{}
}

// counts is the check of FollowerCount.
func (r *report) counts(e expected) {
	for _, user := range []string{"ada", "bob", "nobody"} {
		got, err := r.users.Select(r.t.Context(), FollowerCount(user)...)
		m := mistake{}
		path := fmt.Sprint(FollowerCount(user))
		elems := sortedElems(e.followers[user])
		switch {
		case path == "[Stay]" || path == "[]":
			m = mistake{code: "count-unanswered", why: "FollowerCount still returns Path(Stay)."}
		case err != nil && errors.Is(err, ErrUnroutable):
			m = mistake{code: "count-unroutable", why: "A client's path must start with Key, so that the client knows which " +
				"task to read from."}
		case grade.HasCode(err, "subindexed-value"), Equal(got, L{nil}):
			m = mistake{code: "whole-set", why: "Your path stops at the set. The set may be huge, so do not select all of it. " +
				"You need only its size. Use View, which calls a function on the set and navigates to the result."}
		case len(got) == 0 && len(elems) == 0 && !strings.Contains(path, "All"):
			m = mistake{code: "must-for-nobody", why: "For a user with no followers, the path visits nothing, but the result " +
				"must be 0. Use the navigator Key, which visits nil if the set is missing. ops.Count returns 0 for nil."}
		case Equal(got, elems):
			m = mistake{code: "followers-not-count", why: "Your path selects every follower, so the client would have to " +
				"count them. The size is stored with the set, so View(ops.Count) takes only one read."}
		case !strings.Contains(path, strconv.Quote(user)):
			m = mistake{code: "another-user", why: "FollowerCount was called with " + strconv.Quote(user) + ", but it returned " +
				"the path " + path +
				". Use the Go parameter named user, without quotes."}
		case Equal(got, L{len(e.posts[user])}) && strings.Contains(path, "posts"):
			m = mistake{code: "posts-counted", why: "Your path counts the user's posts instead of the followers. Navigate to " +
				`the field "followers".`}
		case Equal(got, L{2}) && !strings.Contains(path, "followers"):
			m = mistake{code: "fields-counted", why: "Your path counts the user's 2 fields, followers and posts. Navigate to " +
				"the followers first."}
		}
		r.equal("FollowerCount for "+user, got, L{len(e.followers[user])}, err, m)
	}
}

// sortedElems are the elements of a set as a select visits them.
func sortedElems(s Set) L {
	var names []string
	for _, v := range s {
		names = append(names, v.(string))
	}
	sort.Strings(names)
	out := L{}
	for _, name := range names {
		out = append(out, name)
	}
	return out
}

// question is one of PostsBefore.
type question struct {
	user    string
	time, n int
}

// posts is the check of PostsBefore.
func (r *report) posts(e expected) {
	m := r.postsMistake(e)
	questions := []question{
		{"ada", 70, 3}, {"ada", 45, 2}, {"bob", 9, 1}, {"bob", 10, 1}, {"ada", 1000, 2}, {"nobody", 10, 3},
		{"ada", 81, 20}, {"ada", 10, 2},
	}
	for _, q := range questions {
		all := e.before(q.user, q.time)
		got, err := r.users.Select(r.t.Context(), PostsBefore(q.user, q.time, q.n)...)
		if m.code == "" && err == nil {
			m = e.otherQuestion(q, got)
		}
		name := fmt.Sprintf("PostsBefore(%q, %d, %d)", q.user, q.time, q.n)
		r.equal(name, got, all[max(0, len(all)-q.n):], err, m)
	}
}

// otherQuestion recognises an answer to another question.
func (e expected) otherQuestion(q question, got []any) mistake {
	last := func(time, n int) L {
		all := e.before(q.user, time)
		return all[max(0, len(all)-n):]
	}
	switch {
	case len(got) == 0 || Equal(got, last(q.time, q.n)):
	case Equal(got, last(q.time-1, q.n)):
		return mistake{code: "one-earlier", why: "A post made just before the given time is missing. SortedMapRangeTo " +
			"already excludes the time that you pass to it, so do not subtract anything from that time."}
	case fmt.Sprint(PostsBefore(q.user, q.time, 1)) == fmt.Sprint(PostsBefore(q.user, q.time, 2)) &&
		strings.Contains(fmt.Sprint(PostsBefore(q.user, q.time, 1)), "Max"):
		return mistake{code: "n-is-fixed", why: "The range has the same Max for every n. Use the parameter n as Max."}
	}
	return mistake{}
}

// postsMistake recognises the path of PostsBefore by what it selects for the first question.
func (r *report) postsMistake(e expected) mistake {
	got, err := r.users.Select(r.t.Context(), PostsBefore("ada", 70, 3)...)
	if all := e.before("ada", 70); err == nil && Equal(got, all[max(0, len(all)-3):]) {
		return mistake{}
	}
	// The paths to compare with run beside the module, where they leave no trace.
	posts := NewTestPState(MapSchema(Long, String))
	defer posts.Close()
	failed := posts.Transform(TermVal(e.posts["ada"]))
	is := func(path ...Nav) bool {
		vs, err2 := posts.Select(path...)
		return err == nil && failed == nil && err2 == nil && len(got) > 0 && Equal(vs, got)
	}
	last3 := SortedMapRangeTo(70, RangeOptions{Max: 3})
	path := fmt.Sprint(PostsBefore("ada", 70, 3))
	switch {
	case path == "[Stay]" || path == "[]":
		return mistake{code: "posts-unanswered", why: "PostsBefore still returns Path(Stay)."}
	case err != nil && errors.Is(err, ErrUnroutable):
		return mistake{code: "posts-unroutable", why: "A client's path must start with Key, so that the client knows which " +
			"task to read from. If the path starts with the navigator Must, the client cannot determine the task."}
	case grade.HasCode(err, "subindexed-value"), is(Stay):
		return mistake{code: "whole-map", why: "Your path stops at the map of all posts. That map may be huge, so it " +
			"should not be selected as a whole. Use a range navigator to select part of the map."}
	case is(SortedMapRangeTo(70, RangeOptions{Max: 4}), MapVals):
		return mistake{code: "one-more", why: "Your path selects one post too many. The option Max sets the maximum number " +
			"of entries in the range."}
	case is(last3):
		return mistake{code: "range-is-a-map", why: "Your path selects a single map (with times as keys and texts as " +
			"values), because a range navigator visits the whole range as one map. Add one more navigator to reach the map's " +
			"values."}
	case is(last3, All) && strings.Contains(path, "All"):
		return mistake{code: "entries-not-texts", why: "Your path selects [time text] pairs, because All visits the " +
			"entries of a map. Select only the map's values."}
	case is(last3, MapKeys) && strings.Contains(path, "MapKeys"):
		return mistake{code: "times-not-texts", why: "Your path selects the times of the correct posts, because MapKeys " +
			"visits keys. The text of each post is a value of the map, not a key."}
	case is(SortedMapRangeTo(70, RangeOptions{Max: 3, IncludeEnd: true}), MapVals):
		return mistake{code: "end-included", why: "Your result includes the post made at exactly the given time. The " +
			"end of a range is exclusive, unless you set IncludeEnd."}
	case is(SortedMapRangeTo(70), MapVals), is(SortedMapRange(0, 70), MapVals):
		return mistake{code: "no-limit", why: "Your path selects all posts before the given time, instead of only the " +
			"last few. Set Max in the range's options."}
	case is(SortedMapRangeFrom(70, RangeOptions{Max: 3}), MapVals):
		return mistake{code: "after-not-before", why: "Your path selects posts made at or after the given time, but it " +
			"must select posts made before that time. Use SortedMapRangeTo, which ends before the given key."}
	case is(SortedMapRangeFromStart(3), MapVals) && strings.Contains(path, "FromStart"):
		return mistake{code: "from-the-start", why: "Your path selects the user's earliest posts, regardless of the given " +
			"time. SortedMapRangeFromStart takes entries from the start of the map and does not accept a key at which to stop."}
	case is(SortedMapRange(0, 70, RangeOptions{Max: 3}), MapVals):
		return mistake{code: "oldest-of-them", why: "Your path selects the oldest posts instead of the most recent ones " +
			"before the given time. To take entries from the end of the range, use SortedMapRangeTo."}
	case is(SortedMapRangeToEnd(3), MapVals):
		return mistake{code: "newest-of-all", why: "Your path selects the user's latest posts, including those after " +
			"the given time. Use SortedMapRangeTo, whose range ends before a given key."}
	case err == nil && strings.Contains(path, "SortedMapRange(67, 70"):
		return mistake{code: "n-is-no-time", why: "Your range starts n time units before the given time, but n is a number " +
			"of posts, not a duration. A time range can contain any number of posts. Use the option Max to limit the number " +
			"of posts."}
	case is(SortedMapRangeTo(70, RangeOptions{Max: 3}), View(ops.MapVals)):
		return mistake{code: "texts-in-a-list", why: "Your path selects all the texts as a single list. Use the navigator " +
			"MapVals to visit each text separately."}
	}
	if err == nil && strings.Contains(path, "SortedMapRangeTo(") && !strings.Contains(path, "70") {
		return mistake{code: "time-is-fixed", why: "PostsBefore was called with the time 70, but that time does not appear " +
			"in the returned path " + path + ". Use the Go parameter named time."}
	}
	return mistake{}
}

var remedies = []grade.Advice{
	{Code: "every-post-read", Text: "Use RangeOptions{Max: n} to limit the range itself to n entries."},
	{Code: "set-is-no-list", Unless: "NoneElem", Text: "Use NoneElem to add an element to a set."},
	{Code: "set-has-no-keys", Unless: "NoneElem", Text: "Use NoneElem for a new element and SetElem for an existing " +
		"one."},
	{Code: "nil-in-a-set", Text: "Use None to remove the element."},
	{Code: "everyone-removed", Text: "Use SetElem to navigate to the follower that you want to remove."},
	{Code: "user-removed", Text: "Navigate to the set of followers, and then to the follower that you want to remove."},
	{Code: "followers-replaced", Unless: "NoneElem", Text: "Use NoneElem to add one element to the existing set."},
	{Code: "other-way-round", Text: "Add *by to the followers of *user."},
}
