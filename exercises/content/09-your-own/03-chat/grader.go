//go:build exercise

package main

import (
	"fmt"
	"maps"
	"slices"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

// These are the test chat rooms and users. The first two rooms hash to the same task, so their data gets mixed up if a
// module omits the room from a PState key.
//
// The users "alice" and "dave" likewise share a task.
var (
	kitchen, garden = nameOn("kitchen", "alice", 1), nameOn("garden", "alice", 1)
	attic           = nameOn("attic", "alice", 2)
	people          = []string{"alice", "bob", "dave"}
)

func Grade(t *grade.T) {
	c := open(t)
	_ = c.joins("alice", kitchen) && c.says(kitchen, "m1", "Tea?") && c.says(kitchen, "m2", "Yes") &&
		c.says(kitchen, "m2", "Yes") && c.says(garden, "m3", "Sun!") && c.says(kitchen, "m4", "Yes") &&
		c.says(kitchen, "m1", "Tea?") && c.joins("alice", garden) && c.joins("alice", attic) && c.joins("bob", kitchen) &&
		c.joins("dave", garden) && c.joins("alice", kitchen) && c.says(kitchen, "m5", "Cake?") &&
		c.says(attic, "m6", "Tea?") && c.silent() && c.burst() &&
		everyFault(t, func(t *grade.T) { open(t).survives() }) && open(t).crowd() && lateDuplicates(t) &&
		t.Separately(manyMessages) && t.Separately(longRoom)
}

func lateDuplicates(t *grade.T) bool {
	return t.LateDuplicates("many messages are stored once", grade.Duplicates{
		Module: Chat, Depot: "*messages",
		Record: func(i int) any { return M{"room": "hall", "id": fmt.Sprint("m", i), "text": fmt.Sprint("Tea ", i)} },
		Read:   func(c *Cluster) (any, error) { return c.Query("Chat", "room").Invoke(t.Context(), "hall") },
	})
}

// chat holds a test cluster and the expected state of its PStates.
type chat struct {
	t     *grade.T
	c     *Cluster
	said  map[string][]string // the message texts of each room
	ids   map[string]bool
	last  string              // the ID of the last message sent
	rooms map[string][]string // the rooms that each person has joined
}

func open(t *grade.T) *chat {
	return &chat{
		t: t, c: launch(t, Chat), said: map[string][]string{}, ids: map[string]bool{}, rooms: map[string][]string{},
	}
}

func (c *chat) append(depot string, record M) {
	_, err := c.c.Depot("Chat", depot).Append(c.t.Context(), record)
	c.t.NoError("records can be appended", err)
	c.t.Settle()
}

func (c *chat) ask(query, about string) (got any) {
	c.t.WithoutFaults(func() {
		var err error
		got, err = c.c.Query("Chat", query).Invoke(c.t.Context(), about)
		c.t.NoError(query+" can be invoked", err)
	})
	return got
}

// The joins method adds a person to a room. It then reports whether the query "overview" returns the right result for
// everyone.
func (c *chat) joins(who, room string) bool {
	c.append("*joins", M{"who": who, "room": room})
	c.rooms[who] = append(c.rooms[who], room)
	return c.overviews(fmt.Sprintf("%s joined the room %q", who, room))
}

// says() sends a chat message. It then checks the results of the queries "room" and "overview".
func (c *chat) says(room, id, text string) (ok bool) {
	c.append("*messages", M{"room": room, "id": id, "text": text})
	again, adjacent := c.ids[id], c.last == id
	if !again {
		c.said[room] = append(c.said[room], text)
	}
	c.ids[id], c.last = true, id
	got, want := c.ask("room", room), c.said[room]
	list, _ := got.([]any)
	reversed := slices.Clone(want)
	slices.Reverse(reversed)
	what := fmt.Sprintf("Message %s (%q) was sent to the room %q", id, text, room)
	c.t.Check("the room query returns a room's messages", func(k *grade.C) {
		switch ok = Equal(got, want); {
		case ok:
		case len(list) == 0:
			k.Fail("room-is-silent", "%s, but the room query did not return a list with its text.", what)
		case again && adjacent && len(list) > len(want):
			k.Fail("said-twice", "%s a second time. Records with the same ID are one message.", what)
		case again && len(list) > len(want):
			k.Fail("late-duplicate", "%s a second time, after other messages. Records with the same ID are one message.", what)
		case Equal(got, want[:len(want)-1]) && slices.Contains(want[:len(want)-1], text):
			k.Fail("same-text", "%s, but the room query did not return it. An earlier message has the same text and a "+
				"different ID, and the query must return both.", what)
		case Equal(got, L{text}):
			k.Fail("only-the-last", "%s, and the room query returned only that text.", what)
		case Equal(got, reversed):
			k.Fail("backwards", "%s. The room query returned the messages in reverse order. The oldest message must come "+
				"first.", what)
		}
		k.Equal(got, want, "%s. The room query returned the wrong result.", what)
	})
	return ok && c.overviews(what)
}

// silent verifies that a query for a room without messages returns an empty result.
func (c *chat) silent() (ok bool) {
	got, err := c.c.Query("Chat", "room").Invoke(c.t.Context(), "cellar")
	c.t.Check("the room query accepts a room without messages", func(k *grade.C) {
		if err != nil {
			k.Fail("unknown-room-fails", `The room query failed for the room "cellar", which has no messages. The query `+
				"must return an empty list. The error was: %v", err)
		} else if ok = got == nil || Equal(got, L{}); !ok {
			k.Equal(got, L{}, `The room "cellar" has no messages.`)
		}
	})
	return ok
}

// overviews checks the query "overview" for each person, including a person who has joined no room.
func (c *chat) overviews(what string) (ok bool) {
	c.t.Check("the overview query returns the latest text in each room that a user has joined", func(k *grade.C) {
		for _, who := range people {
			got, want := c.ask("overview", who), map[string]string{}
			for _, room := range c.rooms[who] {
				if said := c.said[room]; len(said) > 0 {
					want[room] = said[len(said)-1]
				}
			}
			if !Equal(got, want) && (len(want) > 0 || got != nil) {
				c.explain(k, what, who, got, want)
				k.Equal(got, want, "%s. The overview for %s is wrong.", what, who)
				return
			}
		}
		ok = true
	})
	return ok
}

// explain diagnoses a wrong result of the query "overview".
func (c *chat) explain(k *grade.C, what, who string, got any, want map[string]string) {
	seen, isMap := got.(map[any]any)
	for _, room := range slices.SortedFunc(maps.Keys(seen), Compare) {
		switch name, _ := room.(string); {
		case !slices.Contains(c.rooms[who], name):
			k.Fail("listens-in", "%s. The overview for %s has the key %v, which is not a room that this user has joined.",
				what, who, quoted(room))
		case len(c.said[name]) == 0:
			k.Fail("empty-room", "%s. The room %q has no messages, but the overview for %s includes it.", what, name, who)
		case !Equal(seen[room], want[name]):
			k.Fail("not-the-last", "%s. The overview for %s has the wrong text for the room %q. The latest text is %q.",
				what, who, name, want[name])
		}
	}
	if isMap || got == nil {
		k.Fail("room-not-seen", "%s. The overview for %s is missing a room.", what, who)
	}
}

// burst sends 12 messages and 2 duplicates without waiting for any to be processed. It reports whether the room query
// then returns each message once and in order.
func (c *chat) burst() (ok bool) {
	c.t.Slow(2 * time.Second)
	c.t.Together(c.c, Chat, func() {
		for _, n := range []int{1, 2, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 3} {
			id, text := fmt.Sprint("b", n), fmt.Sprint("Tea ", n)
			store(c.t, c.c.Depot("Chat", "*messages"), M{"room": garden, "id": id, "text": text})
			if !c.ids[id] {
				c.said[garden], c.ids[id] = append(c.said[garden], text), true
			}
		}
	})
	c.t.Settle()
	c.t.Slow(0)
	got := c.ask("room", garden)
	what := fmt.Sprintf("12 messages and 2 duplicates were sent to the room %q in quick succession", garden)
	c.t.Check("messages keep their order", func(k *grade.C) {
		list, _ := got.([]any)
		ok = Equal(got, c.said[garden])
		inGarden := func(r any) bool { return grade.Field(r, "room") == garden }
		if !ok && len(list) == len(c.said[garden]) && scattered(c.t, "*messages", inGarden) {
			k.Fail("another-order", "%s, and the room query did not return them in that order. They went to different "+
				"partitions of *messages, and a depot preserves order only within a partition.", what)
		}
		k.Equal(got, c.said[garden], "%s. The room query returned the wrong result.", what)
	})
	return ok && c.overviews(what)
}

// The survives method sends two messages while a fault is injected, and checks that each is stored once. They may be
// stored in either order, because a retry can reorder them.
func (c *chat) survives() {
	t, ok := c.t, false
	store(t, c.c.Depot("Chat", "*joins"), M{"who": "alice", "room": kitchen})
	t.Settle()
	store(t, c.c.Depot("Chat", "*messages"), M{"room": kitchen, "id": "m1", "text": "Tea?"})
	store(t, c.c.Depot("Chat", "*messages"), M{"room": kitchen, "id": "m2", "text": "Yes"})
	t.Settle()
	store(t, c.c.Depot("Chat", "*joins"), M{"who": "bob", "room": kitchen})
	t.Settle()
	list, _ := c.ask("room", kitchen).([]any)
	what := fmt.Sprintf("alice joined the room %q, two messages were sent, and then bob joined", kitchen)
	t.Check("each message is stored once after any single fault", func(k *grade.C) {
		switch ok = Equal(list, L{"Tea?", "Yes"}) || Equal(list, L{"Yes", "Tea?"}); {
		case ok:
			return
		case len(list) > 2:
			k.Fail("failed-twice", "%s. The room query returned more than two texts.", what)
		default:
			k.Fail("message-lost", "%s. The room query did not return both texts.", what)
		}
		k.Equal(list, L{"Tea?", "Yes"}, "")
	})
	if !ok {
		return
	}
	t.Check("the overview shows the latest text after any single fault", func(k *grade.C) {
		for _, who := range people[:2] {
			if got, want := c.ask("overview", who), (M{kitchen: list[1]}); !Equal(got, want) {
				k.Fail("out-of-step", "%s. The overview for %s must have the last text that the room query returns.", what, who)
				k.Equal(got, want, "")
				return
			}
		}
	})
}

// The crowd method lets people join rooms while messages are being sent to those rooms. It reports whether the query
// "overview" then returns the correct results.
func (c *chat) crowd() bool {
	t, rooms := c.t, HashingKeys("hall ", tasks)
	t.Slow(2 * time.Second)
	t.Together(c.c, Chat, func() {
		for _, room := range rooms {
			for _, who := range people {
				store(t, c.c.Depot("Chat", "*joins"), M{"who": who, "room": room})
				store(t, c.c.Depot("Chat", "*messages"), M{"room": room, "id": room + who, "text": "Hi " + who})
				c.rooms[who], c.said[room] = append(c.rooms[who], room), append(c.said[room], "Hi "+who)
			}
		}
	})
	t.Settle()
	t.Slow(0)
	return c.overviews("People joined rooms while messages were being sent there")
}

// manyMessages sends many messages to many rooms, and compares the results with the expected ones. It resends some
// messages after 40 simulated days.
func manyMessages(t *grade.T) {
	c := &chat{t: t, c: singleTask(t, Chat), said: map[string][]string{}, ids: map[string]bool{}}
	pick, texts, joined := picker(t), []string{"", "Tea?", "tea?", " Tea? "}, map[string][]string{}
	say := func(room, id, text string) {
		if offer(t, c.c.Depot("Chat", "*messages"), M{"room": room, "id": id, "text": text}) && !c.ids[id] {
			c.said[room], c.ids[id] = append(c.said[room], text), true
		}
	}
	join := func(who, room string) {
		if record := (M{"who": who, "room": room}); !t.Omits(record) && len(c.said[room]) > 0 {
			feed(t, c.c.Depot("Chat", "*joins"), record)
			joined[who] = append(joined[who], room)
		}
	}
	t.Together(c.c, Chat, func() {
		for _, pair := range ambiguous() {
			say(pair[0], pair[1], pair[1])
			join(pair[1], pair[0])
			join("ann", pair[0])
		}
		for i, name := range lookalikes {
			say("ann", name, texts[pick(4)])
			say(name, fmt.Sprint("first ", i), texts[i%4])
			join(name, name)
		}
		for i := range plenty {
			say("ann", fmt.Sprint("m", i), fmt.Sprint("Tea ", i))
		}
	})
	idle(t, c.c, Chat)
	say("ann", "m0", "Tea 0")
	say("ann", "late", "")
	say("ann", "m1", "Tea 1")
	say("Ann", "first 1", "Coffee?")
	join("Ann", "ann")
	t.Settle()
	t.Check("many messages are stored once", func(k *grade.C) {
		list, _ := c.ask("room", "ann").([]any)
		if i := slices.Index(list, any("Tea 0")); i >= 0 && slices.Contains(list[i+1:], any("Tea 0")) {
			k.Fail("old-duplicate", "Message m0 was resent after 40 days, and the room query now returns its text twice.")
		}
	})
	m := comparison{t, "many messages are stored once", "Over 100 messages were sent, with similar IDs and some empty " +
		"texts. After 40 days, three IDs were sent again, one of them with a different text."}
	for _, room := range slices.Sorted(maps.Keys(c.said)) {
		m.equal(c.ask("room", room), c.said[room], "The room query returned the wrong result for %q.", room)
	}
	for _, who := range slices.Sorted(maps.Keys(joined)) {
		want := M{}
		for _, room := range joined[who] {
			want[room] = c.said[room][len(c.said[room])-1]
		}
		m.entries(c.ask("overview", who), want, fmt.Sprintf("The overview for %q", who))
	}
}

// longRoom checks the order of more than 1,000 messages, whose IDs are in no order.
func longRoom(t *grade.T) {
	c, pick := &chat{t: t, c: singleTask(t, Chat)}, picker(t)
	var want []any
	t.Together(c.c, Chat, func() {
		for i := range 1010 + pick(90) {
			want = append(want, fmt.Sprint("Tea ", i))
			feed(t, c.c.Depot("Chat", "*messages"), M{"room": "hall", "id": fmt.Sprint(pick(100), "-", i), "text": want[i]})
		}
	})
	t.Settle()
	got, _ := c.ask("room", "hall").([]any)
	t.Check("messages keep their order", func(k *grade.C) {
		got = append(got, make([]any, max(0, len(want)-len(got)))...)
		for i := range want {
			if got[i] != want[i] {
				k.During(grade.Span{}) // all messages were processed together
				k.Fail("long-room", "%d messages were sent to one room. Message %d in the result of the room query is wrong.",
					len(want), i+1)
				k.Equal(got[i], want[i], "")
				return
			}
		}
	})
}
