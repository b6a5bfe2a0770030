package main

import (
	"context"
	"fmt"
	"strings"

	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type TodoItem struct {
	TodoID    UUIDValue
	Words     int
	Content   string
	Completed bool
}

var TodoAppModule = Module("TodoAppModule", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*listDepot", HashBy("listID"))
	setup.DeclareDepot("*userDepot", HashBy("username"))

	s := topologies.Stream("core")
	s.DeclarePState("$$lists", MapSchema(UUID, FixedKeys{
		"name": String, "createdAtMillis": Long,
		"items":  ListSchema(ClassOf(TodoItem{})),
		"owners": SetSchema(String).Subindexed(),
	}))
	s.DeclarePState("$$profiles", MapSchema(String, FixedKeys{
		"name": String, "location": String, "createdAtMillis": Long, "registrationID": UUID,
		"editedAtMillis": Long,
		"lists":          SetSchema(UUID).Subindexed(),
	}))

	thisItem := Selected(Key("todoID"), PredEq("*todoID"))
	s.Source("*listDepot", "*command",
		ops.Get("*command", "listID").Out("*listID"),
		LocalSelect("$$lists", Key("*listID"), View(ops.IsNil)).Out("*missing"),
		SubSource("*command",
			On(RemoveList{}, Keys("*username"),
				If(ops.Not("*missing"),
					LocalTransform("$$lists", Key("*listID", "owners"), SetElem("*username"), None),
					LocalTransform("$$lists", Key("*listID"), Selected(Key("owners"), Pred(ops.IsEmpty)), None),
				),
				HashPartition("*username"),
				LocalSelect("$$profiles", Key("*username", "lists"), SetElem("*listID")),
				LocalTransform("$$profiles", Key("*username", "lists"), SetElem("*listID"), None),
			),
			On(DeleteTodo{}, Keys("*todoID"),
				LocalSelect("$$lists", Key("*listID", "items"), IndexedVals, Selected(Nth(1), thisItem), Nth(0)).Out("*i"),
				LocalTransform("$$lists", Key("*listID", "items"), Nth("*i"), None),
			),
			On(AddTodo{}, Keys("*todoID", "*content"),
				Filter(ops.Not("*missing")),
				LocalSelect("$$lists", Key("*listID", "items"), Subselect(All, thisItem)).Out("*same"),
				If(ops.IsEmpty("*same"),
					Call(newTodo, "*todoID", "*content", Call(countWords, "*content")).Out("*item"),
					LocalTransform("$$lists", Key("*listID", "items"), AfterElem, TermVal("*item")),
				),
			),
			On(MoveTodo{}, Keys("*todoID", "*index"),
				LocalSelect("$$lists", Key("*listID", "items"), IndexedVals, Nth(0), PredEq("*index")),
				LocalTransform("$$lists", Key("*listID", "items"), IndexedVals,
					Selected(Nth(1), thisItem), Nth(0), TermVal("*index")),
			),
			On(CreateList{}, Keys("*name", "*username"),
				If("*missing",
					LocalTransform("$$lists", Key("*listID", "name"), TermVal("*name")),
					LocalTransform("$$lists", Key("*listID", "createdAtMillis"), TermVal(ops.NowMillis())),
					LocalTransform("$$lists", Key("*listID", "owners"), NoneElem, TermVal("*username")),
				),
				LocalSelect("$$lists", Key("*listID", "owners"), View(ops.Contains, "*username")).Out("*mine"),
				If("*mine",
					HashPartition("*username"),
					LocalTransform("$$profiles", Key("*username", "lists"), NoneElem, TermVal("*listID")),
				),
			),
			On(EditTodo{}, Keys("*todoID", "*field", "*value"),
				Filter(ops.Not("*missing")),
				LocalTransform("$$lists", Key("*listID"), Must("items"), All, thisItem, Key("*field"), TermVal("*value")),
			),
		),
	)

	s.Source("*userDepot", "*command",
		ops.NowMillis().Out("*now"),
		SubSource("*command",
			On(ShareList{}, Keys("*username", "*listID", "*toUsername"),
				HashPartition("*listID"),
				LocalTransform("$$lists", Must("*listID"), Key("owners"), Selected(SetElem("*username")),
					NoneElem, TermVal("*toUsername")),
				LocalSelect("$$lists", Key("*listID", "owners"), SetElem("*toUsername")).Out("*owner"),
				HashPartition("*owner"),
				LocalTransform("$$profiles", Key("*owner", "lists"), NoneElem, TermVal("*listID")),
			),
			On(EditProfileField{}, Keys("*username", "*field", "*value"),
				LocalSelect("$$profiles", Must("*username"), Key("*field")).Out("*old"),
				Filter(ops.Not(ops.Eq("*old", "*value"))),
				LocalTransform("$$profiles", Key("*username", "*field"), TermVal("*value")),
				LocalTransform("$$profiles", Key("*username", "editedAtMillis"), TermVal("*now")),
			),
			On(CreateUser{}, Keys("*registrationID", "*username", "*name"),
				LocalTransform("$$profiles", Key("*username"), Pred(ops.IsNil),
					TermVal(M{"registrationID": "*registrationID", "name": "*name", "createdAtMillis": "*now"})),
			),
		),
		ops.Get("*command", "registrationID").Out("*attempt"),
		Filter(ops.Not(ops.IsNil("*attempt"))),
		LocalSelect("$$profiles", Key("*username", "registrationID")).Out("*winner"),
		If(ops.Not(ops.Eq("*winner", "*attempt")),
			AckReturn(M{"error": "User already exists"}),
		),
	)
})

type (
	CreateUser struct {
		RegistrationID UUIDValue
		Username, Name string
	}
	EditProfileField struct {
		Username, Field string
		Value           any
	}
	CreateList struct {
		ListID         UUIDValue
		Username, Name string
	}
	ShareList struct {
		Username   string
		ListID     UUIDValue
		ToUsername string
	}
	AddTodo struct {
		ListID, TodoID UUIDValue
		Content        string
	}
	EditTodo struct {
		ListID, TodoID UUIDValue
		Field          string
		Value          any
	}
	MoveTodo struct {
		ListID, TodoID UUIDValue
		Index          int
	}
	DeleteTodo struct{ ListID, TodoID UUIDValue }
	RemoveList struct {
		ListID   UUIDValue
		Username string
	}
)

func Main(ctx context.Context) error {
	c := NewCluster()
	defer c.Close()
	if err := c.Launch(ctx, TodoAppModule, Launch{Tasks: 4, Threads: 2}); err != nil {
		return err
	}
	signUp, home, work, milk, eggs := NewUUID(), NewUUID(), NewUUID(), NewUUID(), NewUUID()
	for _, command := range []any{
		CreateUser{signUp, "alice", "Alice"}, CreateUser{signUp, "alice", "Alice"}, CreateUser{NewUUID(), "bob", "Bob"},
		CreateUser{NewUUID(), "alice", "Mallory"},
		EditProfileField{"alice", "location", "Oslo"},
		CreateList{home, "alice", "At home"}, CreateList{work, "bob", "At work"}, ShareList{"alice", home, "bob"},
		AddTodo{home, milk, "milk"}, AddTodo{home, eggs, "eggs"}, AddTodo{home, eggs, "eggs"},
		EditTodo{home, milk, "completed", true}, MoveTodo{home, eggs, 0}, DeleteTodo{home, milk},
		RemoveList{home, "bob"}, RemoveList{work, "bob"},
	} {
		depot := "*listDepot"
		switch command.(type) {
		case CreateUser, EditProfileField, ShareList:
			depot = "*userDepot"
		}
		acks, err := c.Depot("TodoAppModule", depot).Append(ctx, command)
		switch {
		case err != nil:
			fmt.Println(Value(command), "failed:", err)
		case len(acks) > 0:
			fmt.Println(Value(command), "got", Value(acks["core"]))
		}
	}
	show := func(pstate string, path ...Nav) string {
		vs, err := c.PState("TodoAppModule", pstate).Select(ctx, path...)
		if err != nil {
			return err.Error()
		}
		return fmt.Sprint(Value(vs))
	}
	for _, user := range []string{"alice", "bob"} {
		fmt.Println(user, show("$$profiles", Key(user), Submap("name", "location", "createdAtMillis")))
		fmt.Println("  has", show("$$profiles", Key(user, "lists"), View(ops.Count)), "lists")
	}
	for _, list := range []any{home, work} {
		fmt.Println(show("$$lists", Key(list, "name")), "of", show("$$lists", Key(list, "owners"), All))
		fmt.Println("  has", show("$$lists", Key(list, "items"), All, Submap("content", "completed", "words")))
	}
	return nil
}

func countWords(text string) int { return len(strings.Fields(text)) }

func newTodo(id UUIDValue, content string, words int) TodoItem {
	return TodoItem{TodoID: id, Words: words, Content: content}
}
