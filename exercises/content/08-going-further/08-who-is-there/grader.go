//go:build exercise

package main

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ramaworkshop/ramaworkshop/exercises/grade"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

func Grade(t *grade.T) {
	t.Advise(remedies...)
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), Chat, Launch{Tasks: 4, Threads: 1}))
	for _, room := range []string{"kitchen", "garden"} {
		if !follows(t, c, room) {
			return
		}
	}
	if !followsEmpty(t, c) || !followsTwo(t, c) || !followsReconnection(t) {
		return
	}
	t.Check("the answer to Calls is correct", func(k *grade.C) {
		switch Calls {
		case 0:
		case -1:
			k.Fail("unanswered", "The function Follow is correct. Now answer the question by setting Calls.")
		default:
			k.Fail("no-change-no-call", "You answered %d. Adding an element that is already in a set leaves the set "+
				"unchanged. A proxy calls its callback only when the value changes, not on every write.", Calls)
		}
	})
}

// follows tests the learner's Follow function. It reports whether the expected notifications arrive when people join
// and leave a chat room.
func follows(t *grade.T, c *Cluster, room string) bool {
	do := func(changes ...Change) {
		for _, change := range changes {
			_, err := c.Depot("Chat", "*changes").Append(t.Context(), change)
			t.NoError("changes can be appended", err)
		}
	}
	erin := "erin of the " + room
	do(Change{Room: room, Comes: "alice"}, Change{Room: room, Comes: erin})
	told := make(chan string, 100)
	p, err := Follow(t.Context(), c, room, func(text string) { told <- text })
	if grade.HasCode(err, "not-one-value") || grade.HasCode(err, "subindexed-value") {
		t.Diagnose("not-one-value", "A proxy's path must visit exactly one value, which must not be subindexed. Watch "+
			"the whole set: Path(Key(room)).")
	}
	checkFollow(t, err)
	if p != nil && !p.Active() {
		t.Diagnose("closed-at-once", "The proxy is already closed when the function Follow returns, so no changes are "+
			"reported.")
	}
	do(Change{Room: room, Comes: "bob"}, Change{Room: "the hall", Comes: "dave"},
		Change{Room: room, Comes: "carol", Leaves: "alice"},
		Change{Room: room, Comes: "bob"}, Change{Room: room, Leaves: "bob"}, Change{Room: room, Comes: "bob"},
		Change{Room: room, Comes: "the last one"})
	got := receive(p, told)
	followed := false
	if p != nil {
		followed = Equal(p.Get(), Set{"carol", erin, "bob", "the last one"})
		p.Close()
	}
	for len(told) > 0 {
		got = append(got, <-told)
	}
	want := []string{"bob comes", "alice leaves", "carol comes", "bob leaves", "bob comes", "the last one comes"}
	if len(got) == len(want) && got[1] == want[2] && got[2] == want[1] {
		// Accept either order, because the changes of one commit can arrive in any order.
		got[1], got[2] = want[1], want[2]
	}
	if !Equal(got, want) {
		diagnose(t, got, want, p != nil, followed)
	}
	t.Check("every member who joins or leaves is reported", func(k *grade.C) {
		k.During(grade.Span{}) // the callback is not recorded
		k.Equal(got, want, "The messages do not match what happened in the room %q after Follow was called. First bob "+
			"joined, and then carol replaced alice. Next, bob left and rejoined. Finally, one more member joined.", room)
	})
	return Equal(got, want)
}

// checkFollow ends the run if Follow has returned an error.
func checkFollow(t *grade.T, err error) {
	t.Check("Follow returns without an error", func(k *grade.C) {
		k.During(grade.Span{}) // Follow is not recorded
		k.NoError(err)
	})
	if err != nil {
		t.Stop()
	}
}

// followsEmpty tests the learner's Follow function on a chat room that does not exist yet. It also checks the
// notifications when the room's only member leaves, and when a non-member leaves.
func followsEmpty(t *grade.T, c *Cluster) bool {
	told := make(chan string, 100)
	p, err := Follow(t.Context(), c, "attic", func(text string) { told <- text })
	checkFollow(t, err)
	for _, change := range []Change{
		{"attic", "alice", ""}, {"attic", "", "bob"}, {"attic", "", "alice"}, {"attic", "bob", ""},
		{"attic", "the last one", ""},
	} {
		_, err := c.Depot("Chat", "*changes").Append(t.Context(), change)
		t.NoError("changes can be appended", err)
	}
	got, want := receive(p, told), []string{"alice comes", "alice leaves", "bob comes", "the last one comes"}
	if p != nil {
		p.Close()
	}
	t.Check("changes in an empty room are reported", func(k *grade.C) {
		k.During(grade.Span{}) // the callback is not recorded
		if Equal(got, want[1:]) {
			k.Fail("first-member-missed", "Follow was called for a room that had no entry in $$members, and the first member "+
				"who joined was not reported. For that change, the callback's old value is nil.")
		}
		k.Equal(got, want, "The room was empty when Follow was called. alice joined and left, and then two others joined.")
	})
	return Equal(got, want)
}

// followsReconnection changes one room and creates another while their proxies are disconnected, by migrating the
// whole PState in an update.
func followsReconnection(t *grade.T) bool {
	chat := func(members Schema) *ModuleDef {
		return Module("Chat", func(setup *Setup, topologies *Topologies) {
			setup.DeclareDepot("*changes", HashBy("room"))
			s := topologies.Stream("core")
			s.DeclarePState("$$members", members)
			s.Source("*changes", Keys("*room", "*comes"),
				LocalTransform("$$members", Key("*room"), NoneElem, TermVal("*comes")))
		})
	}
	c := t.Cluster()
	t.NoError("the module launches", c.Launch(t.Context(), chat(Object), Launch{Tasks: 1}))
	feed(t, c.Depot("Chat", "*changes"), Change{Room: "hall", Comes: "alice"}, Change{Room: "hall", Comes: "bob"},
		Change{Room: "hall", Comes: "frank"})
	told := make(chan string, 100)
	p, err := Follow(t.Context(), c, "hall", func(text string) { told <- text })
	checkFollow(t, err)
	toldOfCellar := make(chan string, 100)
	cellar, err := Follow(t.Context(), c, "cellar", func(text string) { toldOfCellar <- text })
	checkFollow(t, err)
	defer cellar.Close()
	replace := func(rooms M) M {
		if rooms["cellar"] == nil {
			return M{"hall": Set{"bob", "carol", "grace"}, "cellar": Set{"dave", "erin"}}
		}
		return rooms
	}
	t.NoError("the module can be updated", c.Update(t.Context(), chat(Migrated(Object, "carol", replace))))
	t.Pass(10 * time.Second)
	feed(t, c.Depot("Chat", "*changes"),
		Change{Room: "hall", Comes: "the last one"}, Change{Room: "cellar", Comes: "the last one"})
	gotOfCellar, wantOfCellar := receive(cellar, toldOfCellar), []string{"dave comes", "erin comes", "the last one comes"}
	got := receive(p, told)
	want := []string{"alice leaves", "carol comes", "frank leaves", "grace comes", "the last one comes"}
	p.Close()
	slices.Sort(got)
	slices.Sort(gotOfCellar)
	t.Check("changes during a reconnection are reported", func(k *grade.C) {
		k.During(grade.Span{}) // the callback is not recorded
		if Equal(got, want[len(want)-1:]) {
			k.Fail("resync-ignored", "Two members were replaced while the proxy was disconnected, and that was not reported. "+
				`The proxy delivered the new set in a diff whose Kind is "resync".`)
		}
		if !Equal(got, want) {
			k.Fail("resync-differs", "alice, bob and frank were in the room. While the proxy was disconnected, carol and "+
				"grace replaced alice and frank. Then one more member joined.")
			k.Equal(got, want, "")
		} else if !Equal(gotOfCellar, wantOfCellar) {
			k.Fail("resync-of-new-room", "A room got its first two members while the proxy was disconnected, and "+
				"another one later. The room did not exist before that resync.")
			k.Equal(gotOfCellar, wantOfCellar, "")
		}
	})
	return Equal(got, want) && Equal(gotOfCellar, wantOfCellar)
}

// receive collects notifications from the channel. It stops after 3 seconds of silence, or at a notification that
// contains the end marker "the last one".
func receive(p *Proxy, told chan string) (got []string) {
	for p != nil && p.Active() {
		select {
		case text := <-told:
			got = append(got, text)
			if !strings.Contains(text, "the last one") {
				continue
			}
		case <-time.After(3 * time.Second):
		}
		break
	}
	return got
}

// diagnose explains why the notifications are wrong. proxy is true if the learner's Follow function returned a proxy,
// and followed is true if that proxy received the room's changes.
func diagnose(t *grade.T, got, want []string, proxy, followed bool) {
	all := "," + strings.Join(got, ",") + ","
	has := func(text string) bool { return strings.Contains(all, ","+text+",") }
	times := func(texts []string, text string) int {
		n := 0
		for _, t := range texts {
			if t == text {
				n++
			}
		}
		return n
	}
	letters := func(texts []string) string { return strings.Join(strings.Fields(strings.Join(texts, "")), "") }
	switch {
	case !proxy && len(got) > 0:
		t.Diagnose("looked-once", "The function Follow called tell, but did not return a proxy.")
	case !proxy:
		t.Diagnose("not-followed", "The function Follow does not return a proxy.")
	case len(got) == 0 && followed:
		t.Diagnose("tell-is-not-called", "The proxy received the changes, but the function tell was never called. If "+
			"the callback panicked, the program's output says why.")
	case len(got) == 0:
		t.Diagnose("another-room", "Nothing was reported, and the proxy's value is not the set of this room's members.")
	case letters(got) == letters(want) && len(got) < len(want):
		t.Diagnose("two-in-one-text", "Your code reported several changes in one message.")
	case letters(got) == letters(want) && len(got) == len(want):
		i := 0
		for i < len(got)-1 && got[i] == want[i] {
			i++
		}
		t.Diagnose("other-spaces", "A message has the wrong white space: got %q, expected %q.", got[i], want[i])
	case strings.Contains(all, ",[bob] "):
		t.Diagnose("path-is-a-list", `A message starts with "[bob]" instead of "bob". Go prints a list with brackets.`)
	case has("the last one leaves"):
		t.Diagnose("the-wrong-way-round", `The member "the last one" only joined, but was reported as leaving.`)
	case has("alice comes"):
		t.Diagnose("tells-who-was-there", "Alice was reported as joining. She was already in the room when Follow was "+
			"called, and only left afterwards.")
	case has("<nil> leaves"):
		t.Diagnose("nil-leaves", `A message has "<nil>" instead of the name of the member who left.`)
	case !has("bob comes") && !strings.Contains(all, "erin"):
		t.Diagnose("other-text", `Bob joined the room, but no message is "bob comes".`)
	case !has("bob comes"):
		t.Diagnose("tells-everybody", "A message mentions Erin, who was in the room all along. Report only the changes.")
	case !has("bob leaves") && len(got) >= len(want):
		t.Diagnose("other-text", `Bob left the room, but no message is "bob leaves".`)
	case !has("bob leaves"):
		t.Diagnose("nobody-leaves", `Bob left the room, but no message is "bob leaves".`)
	case !has("carol comes") || !has("alice leaves"):
		t.Diagnose("two-changes-at-once", "Carol replaced Alice, but at least one of those two changes was not reported. "+
			`Changes in the same commit arrive as one diff whose Kind is "multi".`)
	default:
		for _, text := range want {
			if told, happened := times(got, text), times(want, text); told != happened {
				t.Diagnose("told-another-number-of-times", "The message %q was reported the wrong number of times: expected %d, "+
					"got %d.", text, happened, told)
				return
			}
		}
	}
}

// followsTwo reports whether the learner's Follow function can watch two rooms with similar names at once. Members join
// and leave both rooms, and each room's callback must receive the messages for that room, in order.
func followsTwo(t *grade.T, c *Cluster) bool {
	rooms, pick := []string{"Hall", "hall"}, picker(t)
	names := append([]string{"100%d", "a leaves", "[x y]", "*who"}, lookalikes...)
	var proxies []*Proxy
	var told []chan string
	for _, room := range rooms {
		messages := make(chan string, 1<<15)
		p, err := Follow(t.Context(), c, room, func(text string) { messages <- text })
		checkFollow(t, err)
		proxies, told = append(proxies, p), append(told, messages)
	}
	want, present := make([][]string, len(rooms)), map[Change]bool{}
	toggle := func(room int, name string) {
		joins := Change{Room: rooms[room], Comes: name}
		change, text := joins, name+" comes"
		if present[joins] {
			change, text = Change{Room: rooms[room], Leaves: name}, name+" leaves"
		}
		present[joins] = !present[joins]
		feed(t, c.Depot("Chat", "*changes"), change)
		want[room] = append(want[room], text)
	}
	// Add only a few guests. A valid solution may compare the whole member set on every change, which is slow for a
	// large chat room.
	for i := range 20 {
		toggle(0, fmt.Sprint("guest ", i))
	}
	for _, name := range slices.Concat(names, names) {
		toggle(1, name)
		toggle(pick(2), names[pick(len(names))])
	}
	ok := true
	for room, p := range proxies {
		toggle(room, "the last one")
		got := append(receive(p, told[room]), "(no more messages)")
		if p != nil {
			p.Close()
		}
		t.Check("two rooms can be followed at once", func(k *grade.C) {
			k.During(grade.Span{}) // the callback is not recorded
			for i, text := range want[room] {
				if got[i] != text {
					ok = false
					k.Fail("differs-from-model", "Message %d for the room %q is wrong. Follow was called for two rooms. Many "+
						"members joined and left, some with similar names.", i+1, rooms[room])
					k.Equal(got[i], text, "")
					return
				}
			}
		})
	}
	return ok
}

var remedies = []grade.Advice{
	{Code: "closed-at-once", Text: "Leave the proxy open: the caller of Follow will close it."},
	{Code: "not-followed", Text: `Return the result of c.PState("Chat", "$$members").Proxy.`},
	{Code: "two-in-one-text", Text: "Call the function named tell once for each change."},
}
