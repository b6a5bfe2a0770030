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

// quiet is how long it takes until all is done, also what is tried again.
const quiet = 2 * time.Minute

func Grade(t *grade.T) {
	c := open(t, "")
	for _, step := range []func() bool{
		func() bool { return c.joins("alice", "kitchen") },
		func() bool { return c.says("kitchen", "m1", "Tea?") },
		func() bool { return c.says("kitchen", "m2", "Yes") },
		func() bool { return c.says("garden", "m3", "Sun!") }, // alice is not there
		func() bool { return c.says("kitchen", "m1", "Tea?") },
		func() bool { return c.says("kitchen", "m4", "Yes") },
		func() bool { return c.joins("alice", "garden") },
		func() bool { return c.joins("alice", "attic") }, // where nobody has said anything
		func() bool { return c.joins("bob", "kitchen") },
	} {
		if !step() {
			return
		}
	}
	if !open(t, "").inOrder() {
		return
	}
	for n := 2; n <= 4; n++ {
		if !open(t, "").interrupted(n) {
			return
		}
	}
	for _, faults := range []string{"double; lose", "stop; delay", "stop; lose; double; delay"} {
		c := open(t, faults)
		for _, who := range []string{"alice", "bob"} {
			c.append("*joins", M{"who": who, "room": "kitchen"})
			c.append("*joins", M{"who": who, "room": "hall"})
		}
		for n := range 4 {
			id := fmt.Sprint("m", n)
			c.append("*messages", M{"room": "kitchen", "id": id, "text": fmt.Sprint("Tea ", n)})
			c.append("*messages", M{"room": "hall", "id": id, "text": fmt.Sprint("Hello ", n)})
		}
		if !c.holds() {
			return
		}
	}
}

// chat is a cluster, and what has happened on it.
type chat struct {
	t      *grade.T
	c      *Cluster
	faults string
	said   map[string][]string // the texts by room
	ids    map[string]bool
	rooms  map[string][]string // by person
}

func open(t *grade.T, faults string) *chat {
	c := &chat{t: t, faults: faults, said: map[string][]string{}, ids: map[string]bool{}, rooms: map[string][]string{}}
	if c.c = t.Cluster(); faults != "" {
		c.c = t.ClusterWith(Faults(faults))
	}
	t.NoError("the module launches", c.c.Launch(t.Context(), Chat, Launch{Tasks: 8, Threads: 4}))
	return c
}

func (c *chat) append(depot string, record M) {
	if _, err := c.t.Deliver(c.c.Depot("Chat", depot), record); c.faults == "" {
		c.t.NoError("records can be appended", err)
	}
}

func (c *chat) ask(query, about string) (got any) {
	var err error
	for range 20 {
		if got, err = c.c.Query("Chat", query).Invoke(c.t.Context(), about); err == nil || c.faults == "" {
			break // else a part of the question was lost
		}
	}
	c.t.NoError(query+" can be invoked", err)
	return got
}

// joins lets somebody come into a room, and looks at their overview.
func (c *chat) joins(who, room string) bool {
	c.append("*joins", M{"who": who, "room": room})
	c.rooms[who] = append(c.rooms[who], room)
	c.t.Pass(quiet)
	return c.overview(who, fmt.Sprintf("%s joined the room %q", who, room))
}

// says has a message come, and looks at its room and at what alice sees.
func (c *chat) says(room, id, text string) (ok bool) {
	c.append("*messages", M{"room": room, "id": id, "text": text})
	again := c.ids[id]
	if !again {
		c.said[room] = append(c.said[room], text)
	}
	c.ids[id] = true
	c.t.Pass(quiet)
	got, want := c.ask("room", room), c.said[room]
	list, _ := got.([]any)
	what := fmt.Sprintf("Message %[1]s (%[3]q) was sent to the room %[2]q", id, room, text)
	c.t.Check("the room query returns a room's messages", func(k *grade.C) {
		switch {
		case Equal(got, want):
			ok = true
		case len(list) == 0:
			k.Fail("room-is-silent", "%s, but the room query returned %v. Check that the message is written, and that the "+
				"query reads from the task where the message was written.", what, Value(got))
		case again && len(list) > len(want):
			k.Fail("said-twice", "%s. This was a retry after a lost response, and the room now has the message twice. Records "+
				"with the same ID are the same message.", what)
		case len(list) < len(want) && slices.Contains(want[:len(want)-1], text):
			k.Fail("same-text", "%s, but it is missing from the room. An earlier message has the same text but a different "+
				"ID. Messages with different IDs are different messages, so the room query must return both.", what)
		case len(list) < len(want):
			k.Fail("only-the-last", "%s, and the earlier messages disappeared. The room query returned %v; expected "+
				"%v.", what, Value(got), Value(want))
		case Equal(list[0], want[len(want)-1]) && len(want) > 1:
			k.Fail("backwards", "%s. The room query returned the messages in the wrong order. The oldest message should come "+
				"first.", what)
		default:
			k.Equal(got, want, "%s. The room query returned the wrong result.", what)
		}
	})
	return ok && c.overview("alice", what)
}

// overview looks at what somebody sees first.
func (c *chat) overview(who, what string) (ok bool) {
	got, want := c.ask("overview", who), map[string]string{}
	for _, room := range c.rooms[who] {
		if said := c.said[room]; len(said) > 0 {
			want[room] = said[len(said)-1]
		}
	}
	seen, _ := got.(map[any]any)
	c.t.Check("the overview query returns the latest text in each room that a user has joined", func(k *grade.C) {
		if ok = Equal(got, want) || len(want) == 0 && (got == nil || Equal(got, M{})); ok {
			return
		}
		for _, room := range slices.SortedFunc(maps.Keys(seen), Compare) {
			text := seen[room]
			name, _ := room.(string)
			switch {
			case !slices.Contains(c.rooms[who], name):
				k.Fail("listens-in", "%s. The overview for %s includes the room %q, which that user has not "+
					"joined.", what, who, name)
				return
			case len(c.said[name]) == 0:
				k.Fail("empty-room", "%s. The room %q has no messages, but the overview includes it with the value %v. Omit "+
					"empty rooms.", what, name,
					Value(text))
				return
			case !Equal(text, want[name]):
				k.Fail("not-the-last", "%s. The overview for %s has %v for the room %q, but the room's latest text is "+
					"%q.", what, who, Value(text),
					name, want[name])
				return
			}
		}
		k.Fail("room-not-seen", "%s. The overview for %s is missing a room: got %v; expected %v.", what, who, Value(got),
			Value(want))
	})
	return ok
}

// interrupted has a machine stop before the n-th event of a message, and looks at what those in the room see.
func (c *chat) interrupted(n int) (ok bool) {
	people := []string{"alice", "bob"}
	for _, who := range people {
		c.append("*joins", M{"who": who, "room": "kitchen"})
	}
	c.t.Pass(quiet)
	c.t.Interrupted(n, func() {
		c.t.Deliver(c.c.Depot("Chat", "*messages"), M{"room": "kitchen", "id": "m1", "text": "Tea?"})
		c.t.Pass(quiet)
	})
	c.t.Check("the overview shows the latest text, even under faults", func(k *grade.C) {
		ok = true
		for _, who := range people {
			if got := grade.Field(c.ask("overview", who), "kitchen"); !Equal(got, "Tea?") {
				ok = false
				k.Fail("out-of-step", `"Tea?" was sent to the room "kitchen". A machine crashed partway through processing the `+
					"message, so the message was retried. The overview for %s now has %v for that room. If your module copies the "+
					"text to each member, a retry must read the room's latest text and copy it again. Alternatively, store the "+
					"text once and look it up in the query.", who, Value(got))
				return
			}
		}
	})
	return ok
}

// inOrder lets many speak, and nobody wait until what was said before them is written.
func (c *chat) inOrder() (ok bool) {
	want := L{}
	for n := range 12 {
		text := fmt.Sprint("Tea ", n)
		_, err := c.c.Depot("Chat", "*messages").Append(c.t.Context(), M{"room": "kitchen", "id": fmt.Sprint("m", n), "text": text},
			AppendAck)
		c.t.NoError("records can be appended", err)
		want = append(want, text)
	}
	c.t.Pass(quiet)
	got := c.ask("room", "kitchen")
	c.t.Check("messages keep their order", func(k *grade.C) {
		if ok = Equal(got, want); !ok {
			k.Fail("another-order", `12 messages were sent to the room "kitchen" in quick succession, with no faults, but the `+
				"room query returned %v. A depot preserves order only within a partition, so messages that start on different "+
				`tasks can be reordered. HashBy("room") sends all of a room's messages to the same partition.`, Value(got))
		}
	})
	return ok
}

// holds looks whether all is in step after things have gone wrong. Then messages may have come in another order.
func (c *chat) holds() (ok bool) {
	var rooms map[string][]any
	whole := func() bool {
		rooms = map[string][]any{}
		for _, room := range []string{"kitchen", "hall"} {
			list, _ := c.ask("room", room).([]any)
			rooms[room] = list
		}
		return len(rooms["kitchen"]) >= 4 && len(rooms["hall"]) >= 4
	}
	for tries := 0; tries < 20 && (tries == 0 || !whole()); tries++ {
		c.t.Pass(quiet) // what was lost is missed after a minute, and may be lost again
	}
	c.t.Pass(quiet)
	whole()
	what := fmt.Sprintf("Faults were injected with Faults(%q)", c.faults)
	c.t.Check("each message is stored once, even under faults", func(k *grade.C) {
		for _, room := range []string{"kitchen", "hall"} {
			if list := rooms[room]; len(list) != 4 || len(Set(list)) != 4 {
				k.Fail("failed-twice", "%s. Four messages were sent to %q, but the room query returned %v. A record can be "+
					"retried from the beginning, so the handler must be idempotent.", what, room, Value(L(list)))
				return
			}
		}
		ok = true
	})
	if !ok {
		return false
	}
	c.t.Check("the overview shows the latest text, even under faults", func(k *grade.C) {
		for _, who := range []string{"alice", "bob"} {
			got := c.ask("overview", who)
			for _, room := range []string{"kitchen", "hall"} {
				if last := rooms[room][3]; !Equal(grade.Field(got, room), last) {
					ok = false
					k.Fail("out-of-step", "%s. The latest text in %q is %v, but the overview for %s has %v. If your module copies "+
						"the text to each member, a retry must read the room's latest text and copy it again. Alternatively, store "+
						"the text once and look it up in the query.", what, room, Value(last), who, Value(grade.Field(got, room)))
					return
				}
			}
		}
	})
	return ok
}
