//go:build exercise

package main

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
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
	if len(t.Writes("$$users")) > 0 {
		r.writes()
	}
	stored := expected{map[string]Set{}, map[string]map[int]string{}}
	for _, user := range []string{"ada", "bob"} {
		elems, err := users.Select(ctx, Key(user, "followers"), All)
		t.NoError("followers can be read", err)
		stored.followers[user] = Set(elems)
		r.equal("the followers of "+user, Set(elems), e.followers[user], nil, r.followers(user, elems))

		entries, err := users.Select(ctx, Key(user, "posts"), All)
		t.NoError("posts can be read", err)
		posts := map[int]string{}
		for _, entry := range entries {
			time, text, err := asPost(entry)
			t.NoError("posts can be read", err)
			posts[time] = text
		}
		stored.posts[user] = posts
		r.equal("the posts of "+user, posts, e.posts[user], nil, mistake{})
	}
	// The paths are judged by what is there.
	r.counts(stored)
	r.posts(stored)
	if !r.failed {
		r.followsSelf(events)
	}
	if !r.failed {
		t.Separately(readsLittle)
	}
}

// asPost returns the key and the value of an entry of a user's posts.
func asPost(entry any) (int, string, error) {
	if pair, _ := entry.([]any); len(pair) == 2 {
		time, isTime := pair[0].(int64)
		text, isText := pair[1].(string)
		if isTime && isText {
			return int(time), text, nil
		}
	}
	return 0, "", fmt.Errorf("the posts must map each timestamp to a text, but they contain %v", Value(entry))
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
		k.During(grade.Span{}) // no record causes the cost of a select
		if n := rowsRead(FollowerCount("ada")); n >= many {
			k.Fail("everyone-read", "The count is correct, but the path reads %d rows to count %d followers, and a user may "+
				"have millions. The size is stored with the set, so applying View(ops.Count) to the set takes only one "+
				"read.", n, many)
		}
	})
	t.Check("PostsBefore reads only n posts", func(k *grade.C) {
		k.During(grade.Span{})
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
			"After %v, the followers of zoe are wrong.", Value(step.event))})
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

// report gives each check the finding of its own mistake.
type report struct {
	t      *grade.T
	users  *PState
	failed bool
}

// equal runs a check that compares got with want, and reports whether it has passed.
func (r *report) equal(name string, got, want any, err error, m mistake) bool {
	if err == nil && Equal(got, want) {
		r.t.Check(name, func(k *grade.C) {})
		return true
	}
	m.why = cmp.Or(m.why, "The result for "+name+" is incorrect.")
	if m.code == "" && !r.failed {
		m.code = "something-else"
	}
	if err != nil {
		m.why += " Error: " + err.Error()
	}
	r.failed = true
	r.t.Check(name, func(k *grade.C) {
		k.FailAt(m.at, m.event, m.code, "%s", m.why)
		k.Equal(got, want, "")
	})
	return false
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
	if _, isPost := event.(Post); isPost || err == nil {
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
		t.Diagnose("set-is-no-list", "The followers must be a set of strings, without any list. Error: %s", text)
	case e.Name == "Key" && e.Got == "Set", follow && e.Got == "Map":
		t.Diagnose("set-has-no-keys", "The followers must be a set, which has elements, not keys. Error: %s", text)
	case !follow && e.Got == "nil":
		t.Diagnose("nil-in-a-set", "An Unfollow must remove the follower from the set, but it failed. Error: %s", text)
	}
}

// writes checks that no write is of more than one element.
func (r *report) writes() {
	r.t.Check("each write touches only one element", func(k *grade.C) {
		if m := r.wholeWrite(); m.code != "" {
			r.failed = true
			k.FailAt(m.at, m.event, m.code, "%s", m.why)
		}
	})
}

// wholeWrite is what it means that a write is of more than an element.
func (r *report) wholeWrite() mistake {
	var large grade.Write
	followers, posts, plain := false, false, false
	for _, w := range r.t.Writes("$$users") {
		switch {
		case len(w.Path) == 2 && w.Path[1] == "followers" && w.New == nil:
			return mistake{"everyone-removed", "A write removes the whole set of followers, not one element.", w.At, w.Event}
		case len(w.Path) == 2 && w.Path[1] == "followers":
			large, followers = w, true
			plain = plain || keeps(w.Old, w.New)
		case len(w.Path) == 2 && w.Path[1] == "posts":
			large, posts = w, true
		case len(w.Path) == 1 && w.New == nil:
			return mistake{"user-removed", "A write removes the user and all of their data.", w.At, w.Event}
		case len(w.Path) == 1:
			large = w
			followers = followers || grade.Field(w.New, "followers") != nil
			posts = posts || grade.Field(w.New, "posts") != nil
			plain = true
		}
	}
	whole := fmt.Sprintf("The last such write stored %v. Only a subindexed collection can be written one element at a "+
		"time.", Value(large.New))
	switch {
	case followers && !plain:
		return mistake{"followers-replaced", "Your topology writes the whole set of followers, instead of adding or " +
			"removing one element of a subindexed set.", large.At, large.Event}
	case followers && posts:
		return mistake{"nothing-subindexed", "Your topology rewrites both of a user's collections in full. " + whole,
			large.At, large.Event}
	case followers:
		return mistake{"followers-not-subindexed", "Your topology writes all of a user's followers as a single value. " +
			whole, large.At, large.Event}
	case posts:
		return mistake{"posts-not-subindexed", "Your topology writes all of a user's posts as a single value. " + whole,
			large.At, large.Event}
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
func (r *report) followers(user string, got []any) mistake {
	home, written := grade.TaskOf(user, tasks), false
	first := r.t.Records("*events")[0]
	startsOnUser := Equal(first.Key, grade.Field(first.Value, "user"))
	for _, w := range r.t.Writes("$$users") {
		ofFollowers := len(w.Path) > 1 && w.Path[1] == "followers" || grade.Field(w.New, "followers") != nil
		if !ofFollowers || slices.Index(w.Path, any(user)) != 0 {
			continue
		}
		written = true
		_, hopped := r.t.HopTo(w)
		switch {
		case w.Task == home:
		case startsOnUser && !hopped:
			return mistake{"other-way-round", fmt.Sprintf("A record for another user wrote to the followers of %s. In a "+
				"record, By is the follower and User is the user being followed.", user), w.At, w.Event}
		default:
			return mistake{"on-another-task", fmt.Sprintf("The followers of %s were written on the wrong task. Clients "+
				"read them from task %d.", user, home), w.At, w.Event}
		}
	}
	left := 0
	for _, by := range got {
		if unfollowed(int(r.t.Seed()), user, by) {
			left++
		}
	}
	switch {
	case !written:
		return mistake{code: "nobody-added", why: "No Follow record added a follower to this user's set."}
	case left > 0 && left == len(got):
		return mistake{code: "events-turned", why: "Your set contains only users who have unfollowed. A Follow record " +
			"must add the follower, and an Unfollow record must remove the follower."}
	case left > 0:
		return mistake{code: "still-follows", why: "The set contains a user who has unfollowed."}
	}
	return mistake{}
}

// counts is the check of FollowerCount.
func (r *report) counts(e expected) {
	for _, user := range []string{"ada", "bob", "nobody"} {
		got, err := r.users.Select(r.t.Context(), FollowerCount(user)...)
		m := mistake{}
		path := fmt.Sprint(FollowerCount(user))
		elems := e.followers[user]
		switch {
		case path == "[Stay]" || path == "[]":
			m = mistake{code: "count-unanswered", why: "FollowerCount still returns Path(Stay)."}
		case err != nil && errors.Is(err, ErrUnroutable):
			m = mistake{code: "count-unroutable", why: "A client's path must start with Key, so that the client knows which " +
				"task to read from."}
		case grade.HasCode(err, "subindexed-value"):
			m = mistake{code: "whole-set", why: "Your path needs a whole subindexed collection, which may be huge. " +
				"Select only the size of the set of followers."}
		case err != nil:
		case len(got) == 0 && len(elems) == 0:
			m = mistake{code: "must-for-nobody", why: "For a user with no followers, the path visits nothing, but the result " +
				"must be 0."}
		case Equal(Set(got), elems):
			m = mistake{code: "followers-not-count", why: "Your path selects every follower, so the client would have to " +
				"count them. The size is stored with the set, so View(ops.Count) takes only one read."}
		case !strings.Contains(path, strconv.Quote(user)):
			m = mistake{code: "another-user", why: "FollowerCount was called with " + strconv.Quote(user) + ", but it returned " +
				"the path " + path + ". The path must use the Go parameter named user."}
		case Equal(got, L{len(e.posts[user])}) && strings.Contains(path, "posts"):
			m = mistake{code: "posts-counted", why: "Your path counts the user's posts instead of the followers. Navigate to " +
				`the field "followers".`}
		case Equal(got, L{2}) && !strings.Contains(path, "followers"):
			m = mistake{code: "fields-counted", why: "Your path counts the user's 2 fields, followers and posts. Navigate to " +
				"the followers first."}
		}
		if !r.equal("FollowerCount for "+user, got, L{len(elems)}, err, m) {
			return
		}
	}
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
		if !r.equal(name, got, all[max(0, len(all)-q.n):], err, m) {
			return // m is about this question only
		}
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
		return mistake{code: "one-earlier", why: "The post made just before the given time is missing."}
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
			"task to read from."}
	case grade.HasCode(err, "subindexed-value"), is(Stay):
		return mistake{code: "whole-map", why: "Your path needs a whole collection, which may be huge. Select " +
			"only a range of the posts."}
	case is(SortedMapRangeTo(70, RangeOptions{Max: 4}), MapVals):
		return mistake{code: "one-more", why: "Your path selects one post too many."}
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
		return mistake{code: "end-included", why: "Your result must not include the post made at exactly the given time."}
	case is(SortedMapRangeTo(70), MapVals), is(SortedMapRange(0, 70), MapVals):
		return mistake{code: "no-limit", why: "Your path selects all posts before the given time, instead of only the " +
			"last n."}
	case is(SortedMapRangeFrom(70, RangeOptions{Max: 3}), MapVals):
		return mistake{code: "after-not-before", why: "Your path selects posts made at or after the given time, but it " +
			"must select posts made before that time."}
	case is(SortedMapRangeFromStart(3), MapVals) && strings.Contains(path, "FromStart"):
		return mistake{code: "from-the-start", why: "Your path selects the user's earliest posts. " +
			"SortedMapRangeFromStart takes entries from the start of a map."}
	case is(SortedMapRange(0, 70, RangeOptions{Max: 3}), MapVals):
		return mistake{code: "oldest-of-them", why: "Your path selects the oldest posts instead of the most recent ones " +
			"before the given time."}
	case is(SortedMapRangeToEnd(3), MapVals):
		return mistake{code: "newest-of-all", why: "Your path selects the user's latest posts, including those after " +
			"the given time."}
	case err == nil && strings.Contains(path, "SortedMapRange(67, 70"):
		return mistake{code: "n-is-no-time", why: "Your range starts n time units before the given time, but n is a number " +
			"of posts, not a duration. A time range can contain any number of posts. Use the option Max to limit the number " +
			"of posts."}
	case is(SortedMapRangeTo(70, RangeOptions{Max: 3}), View(ops.MapVals)):
		return mistake{code: "texts-in-a-list", why: "Your path selects the texts as a single list, not one by one."}
	}
	if err == nil && strings.Contains(path, "SortedMapRangeTo(") && !strings.Contains(path, "70") {
		return mistake{code: "time-is-fixed", why: "PostsBefore was called with the time 70, but that time does not appear " +
			"in the returned path " + path + "."}
	}
	return mistake{}
}

var remedies = []grade.Advice{
	{Code: "every-post-read", Text: "Limit the range itself to n entries."},
	{Code: "nil-in-a-set", Unless: "None", Text: "The terminal None removes an element."},
}
