//go:build exercise

package main

import (
	"fmt"
	"math/rand"
	"strings"
	"time"

	. "github.com/ramaworkshop/ramaworkshop/rama"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
)

const (
	counts  = "unread returns the number of unread messages"
	reminds = "a snooze becomes a reminder if messages are unread"
)

// The chat rooms kitchen and garden hash to the same task. The user alice hashes to a different task.
var (
	kitchen = HashingKeys("kitchen ", tasks)[(grade.TaskOf("alice", tasks)+1)%tasks]
	garden  = HashingKeys("garden ", tasks)[grade.TaskOf(kitchen, tasks)]
)

func message(room, id string) M   { return M{"room": room, "id": id} }
func mark(who, room, id string) M { return M{"who": who, "room": room, "id": id} }

func snooze(who, room string, after time.Duration) M {
	return M{"who": who, "room": room, "at": NowMillis() + after.Milliseconds()}
}

func Grade(t *grade.T) {
	c := launch(t, Unread)
	unread := func(who, room string, want int, code, why string) {
		c.expect(counts, c.query("unread", who, room), want, code, "unread(%s, %q) is wrong. %s", who, room, why)
	}
	unread("alice", kitchen, 0, "nil-for-zero", "The room has no messages, so the result must be 0.")
	// Use IDs whose sort order differs from the order of the messages, to detect a module that sorts by ID.
	c.send("*messages", message(kitchen, "m9"), message(kitchen, "m10"), message(kitchen, "a"), message(kitchen, "m2"))
	unread("alice", kitchen, 4, "messages-missing", "The room has four messages, and alice has read none.")
	c.send("*messages", message(kitchen, "m10"))
	unread("alice", kitchen, 4, "duplicate-counted", "The second of four messages was appended again.")
	c.send("*messages", message(garden, "m9"))
	unread("alice", garden, 1, "rooms-share-ids", "The room has one message. Another room has one with the same ID.")
	c.send("*reads", mark("alice", kitchen, "m10"), mark("bob", kitchen, "a"))
	unread("alice", kitchen, 2, "read-differs", "She has read up to and including the second of four messages.")
	unread("bob", kitchen, 1, "read-differs", "He has read up to and including the third of four messages.")
	unread("alice", garden, 1, "read-elsewhere", "She has read messages only in another room.")
	c.send("*reads", mark("alice", kitchen, "m9"))
	unread("alice", kitchen, 2, "read-backwards", "She had read two of four messages. A late record for the first "+
		"message must not move her position backwards.")
	c.send("*messages", message(kitchen, "b"))
	unread("bob", kitchen, 2, "later-message-missing", "He has read three messages, and the fifth has arrived.")

	// Append these messages concurrently over a slow network.
	t.Slow(2 * time.Second)
	t.Together(c.c, Unread, func() {
		for i := range 8 {
			_, err := c.c.Depot("Unread", "*messages").Append(t.Context(), message("attic", fmt.Sprint("m", i)), NoAck)
			t.NoError("records can be appended", err)
		}
	})
	t.Settle()
	t.Slow(0)
	c.send("*reads", mark("alice", "attic", "m4"))
	unread("alice", "attic", 3, "burst-miscounted", "Eight messages arrived in quick succession, and she has read five.")

	hops := len(t.Hops())
	t.Pass(time.Minute)
	c.expect("ticks are at least 30 seconds apart", len(t.Hops())-hops <= 20*tasks, true, "ticks-too-often",
		"The module made %d hops in a minute without records.", len(t.Hops())-hops)

	c.send("*snoozes", snooze("alice", kitchen, 5*time.Minute), snooze("bob", kitchen, 5*time.Minute),
		snooze("alice", garden, 5*time.Minute), snooze("carol", kitchen, 20*time.Minute))
	t.Pass(4 * time.Minute)
	c.expect(reminds, c.elements("$$reminders", "alice"), Set{}, "reminder-early",
		"Four of the five minutes of alice's snoozes have passed, so she must not have a reminder yet.")
	c.send("*reads", mark("bob", kitchen, "b"))
	t.Pass(3 * time.Minute)
	c.expect(reminds, c.elements("$$reminders", "alice"), Set{kitchen, garden}, "reminder-missing", "Two snoozes of "+
		"alice ended two minutes ago, and she has unread messages in both rooms.")
	c.expect(reminds, c.elements("$$reminders", "bob"), Set{}, "reminder-needless",
		"bob read all messages before his snooze ended, so he must not have a reminder.")
	c.expect(reminds, c.elements("$$reminders", "carol"), Set{}, "reminder-early", "carol's snooze has not ended yet.")

	// Use many rooms, because an incorrectly partitioned record can reach the right task by chance.
	rooms := append(HashingKeys("hall ", tasks), HashingKeys("yard ", tasks)...)
	for _, room := range rooms {
		c.send("*messages", message(room, "m1"))
		c.send("*snoozes", snooze("dave", room, time.Minute))
	}
	t.Pass(3 * time.Minute)
	c.expect(reminds, len(c.elements("$$reminders", "dave")), len(rooms), "reminder-missing", "dave snoozed %d rooms "+
		"with unread messages, and the snoozes have ended. This is the number of his reminders.", len(rooms))

	everyFault(t, func(t *grade.T) {
		c := launch(t, Unread)
		c.send("*messages", message(kitchen, "m1"))
		c.send("*messages", message(kitchen, "m2"))
		c.send("*reads", mark("alice", kitchen, "m1"))
		c.expect(counts, c.query("unread", "alice", kitchen), 1, "count-after-fault",
			"alice has read the first of two messages, but her unread count is wrong.")
		c.send("*snoozes", snooze("alice", kitchen, 10*time.Second))
		t.Pass(70 * time.Second)
		t.WithoutFaults(func() { t.Pass(4 * time.Minute) })
		c.expect(reminds, c.elements("$$reminders", "alice"), Set{kitchen}, "reminder-lost",
			"alice's snooze ended minutes ago with an unread message, so she must have a reminder.")
	})
	t.Explore("rerun 8 records", 1, finishedSnoozes)
	someFaults(t, manySnoozes)
	t.LateDuplicates(counts, grade.Duplicates{
		Module: Unread, Depot: "*messages",
		Record: func(i int) any { return message(kitchen, fmt.Sprint("m", i)) },
		Read: func(c *Cluster) (any, error) {
			return c.Query("Unread", "unread").Invoke(t.Context(), "alice", kitchen)
		},
	})
	t.Separately(similarNames)
	t.Separately(longRoom)
	var limits []grade.Limit
	for _, op := range []string{"*messages", "*reads", "*snoozes", "query unread"} {
		limits = append(limits, grade.Limit{
			Operation: op, Hops: 4, RowsRead: 20, BytesRead: 1000, RowsWritten: 20, BytesWritten: 1000,
		})
	}
	t.Budget(Workload, 0.2, append(limits, grade.Limit{
		Operation: "idle minute", RowsRead: 400, BytesRead: 4000,
		Advice: "The cost of a tick must not depend on the snoozes that are not due.",
	}, grade.Limit{
		Operation: "idle minute after snoozes", RowsRead: 400, BytesRead: 4000,
		Advice: "No snooze is pending, and the cost of a tick must not depend on the finished ones.",
	})...)
}

// finishedSnoozes reruns a snooze that has ended without a reminder, and a record of *reads that changed nothing. The
// task allows the snooze to be evaluated again, but it must not displace the next one.
func finishedSnoozes(t *grade.T) {
	c := launch(t, Unread)
	t.WithoutFaults(func() {
		c.send("*messages", message(kitchen, "m1"), message(kitchen, "m2"))
		c.send("*reads", mark("alice", kitchen, "m2"), mark("alice", kitchen, "m1"))
		c.send("*snoozes", snooze("alice", kitchen, time.Second))
		t.Pass(3 * time.Minute)
	})
	second := t.Span(func() { c.send("*snoozes", snooze("alice", kitchen, 8*time.Minute)) })
	t.WithoutFaults(func() {
		t.Pass(3 * time.Minute)
		c.expect(reminds, c.elements("$$reminders", "alice"), Set{}, "finished-snooze-reminds",
			"alice has read all messages. One of her snoozes has ended, and a second one is pending.")
		c.send("*messages", message(kitchen, "m3"))
		t.Pass(7 * time.Minute)
		c.during(second).expect(reminds, c.elements("$$reminders", "alice"), Set{kitchen}, "second-snooze-lost",
			"alice's first snooze ended without a reminder. Her second one for that room has also ended, with an unread "+
				"message.")
	})
}

// manySnoozes lets many snoozes end at the same time.
func manySnoozes(t *grade.T) {
	c := launch(t, Unread)
	var snoozes []any
	for i := range 120 {
		snoozes = append(snoozes, snooze(fmt.Sprint("person ", i), kitchen, 10*time.Second))
	}
	t.WithoutFaults(func() {
		c.send("*messages", message(kitchen, "m1"))
		c.send("*snoozes", snoozes...)
	})
	t.Pass(130 * time.Second)
	if t.Faults() != "" {
		t.Pass(4 * time.Minute)
	}
	reminded := 0
	for i := range snoozes {
		reminded += len(c.elements("$$reminders", fmt.Sprint("person ", i)))
	}
	c.expect(manyRecords, reminded, len(snoozes), "reminders-missing", "The snoozes of %d people with an unread message "+
		"ended together, at least two minutes ago. This is the number of their reminders.", len(snoozes))
}

// similarNames detects a module that concatenates a room and a name into one key.
//
// For example, the pairs ("x", "y:z") and ("x:y", "z") both become "x:y:z".
func similarNames(t *grade.T) {
	c := client{t: t, c: t.Cluster(), m: Unread}
	t.NoError("the module launches", c.c.Launch(t.Context(), Unread, Launch{Tasks: 1}))
	for i, sep := range []string{"", ":", "/", "-", "|", " ", ".", "_", ",", "#"} {
		x, z := fmt.Sprint("x", i), fmt.Sprint("z", i)
		for _, pair := range [][2]string{{x, "y" + sep + z}, {x + sep + "y", z}, {"y" + sep + z, x}, {z, x + sep + "y"}} {
			room, name := pair[0], pair[1]
			c.send("*messages", message(room, name), message(room, "second"), message(room, "third"))
			read, want := "second", 1
			// A module that joins the room and the user into one key would confuse pairs such as ("x", "y:z") and
			// ("x:y", "z"). Give such pairs different unread counts (1 and 2), so that the mistake causes a wrong
			// result.
			if strings.HasSuffix(room, "y") || room == z {
				read, want = name, 2
			}
			c.send("*reads", mark(name, room, read))
			c.expect(counts, c.query("unread", name, room), want, "similar-names",
				"The room %q has three messages, and %q has read %d of them.", room, name, 3-want)
		}
	}
}

// longRoom moves a reader through more than 1,000 messages. Half of the records are for an earlier message.
func longRoom(t *grade.T) {
	const n = 1100
	c, pick, position := launch(t, Unread), rand.New(rand.NewSource(t.Seed())).Intn, 0
	var messages []any
	for i := range n {
		messages = append(messages, message(kitchen, fmt.Sprint("m", i+1)))
	}
	c.send("*messages", messages...)
	for position < n {
		position = min(n, position+1+pick(90))
		c.send("*reads", mark("alice", kitchen, fmt.Sprint("m", position)))
		c.send("*reads", mark("alice", kitchen, fmt.Sprint("m", 1+pick(position))))
		c.expect(counts, c.query("unread", "alice", kitchen), n-position, "long-room", "alice has read %d of %d "+
			"messages. Then a record for an earlier message arrived.", position, n)
	}
}
