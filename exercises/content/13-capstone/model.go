//go:build exercise

package main

import (
	"fmt"
	"slices"
)

type record = map[string]any

func rename(id, user, name string) record { return record{"id": id, "user": user, "name": name} }
func remove(id, user string) record       { return record{"id": id, "user": user} }

func post(id, user, tag string) record {
	return record{"id": id, "user": user, "tag": tag, "text": "text of " + id}
}

// tagged returns a post in the shape of the last exercise.
func tagged(id, user string, tags ...any) record {
	return record{"id": id, "user": user, "tags": append([]any{}, tags...), "text": "text of " + id}
}

func depotOf(r record) string {
	if _, ok := r["name"]; ok {
		return "*renames"
	} else if _, ok := r["text"]; ok {
		return "*posts"
	}
	return "*deletes"
}

func tagsOf(r record) []any {
	if tags, ok := r["tags"].([]any); ok {
		return tags
	}
	return []any{r["tag"]}
}

// model is the backend as the exercises specify it.
type model struct {
	nameOf, ownerOf map[any]any
	acks            map[any]any      // by ID
	posts           map[any][]record // by user, oldest first
	// These lists have everything that a record has mentioned.
	users, names, tags []any
	// resent is set if the last record was a duplicate of a request.
	resent bool
}

func modelOf(records []record) *model {
	m := &model{nameOf: map[any]any{}, ownerOf: map[any]any{}, acks: map[any]any{}, posts: map[any][]record{}}
	for _, r := range records {
		m.apply(r)
	}
	return m
}

func including(list []any, v any) []any {
	if slices.Contains(list, v) {
		return list
	}
	return append(list, v)
}

// apply processes a record, and returns its ack.
func (m *model) apply(r record) any {
	id, user, depot := r["id"], r["user"], depotOf(r)
	m.users, m.resent = including(m.users, user), depot != "*deletes" && m.acks[id] != nil
	if depot == "*deletes" {
		m.posts[user] = slices.DeleteFunc(m.posts[user], func(p record) bool { return p["id"] == id })
		return nil
	} else if m.resent {
		return m.acks[id]
	}
	m.acks[id] = "ok"
	if depot == "*renames" {
		name := r["name"]
		m.names = including(m.names, name)
		if owner := m.ownerOf[name]; owner != nil && owner != user {
			m.acks[id] = "taken"
			return "taken"
		}
		delete(m.ownerOf, m.nameOf[user])
		m.nameOf[user], m.ownerOf[name] = name, user
		return "ok"
	}
	for _, tag := range tagsOf(r) {
		m.tags = including(m.tags, tag)
	}
	if m.nameOf[user] == nil {
		m.acks[id] = "no account"
	} else {
		m.posts[user] = append(m.posts[user], r)
	}
	return m.acks[id]
}

// feed returns the texts of a user's posts, newest first.
func (m *model) feed(user any) []any {
	texts := []any{}
	for _, p := range m.posts[user] {
		texts = append(texts, p["text"])
	}
	slices.Reverse(texts)
	return texts
}

func (m *model) count(tag any, users ...any) (n int) {
	for _, user := range users {
		for _, p := range m.posts[user] {
			if slices.Contains(tagsOf(p), tag) {
				n++
			}
		}
	}
	return n
}

// fact is the result that a query must return.
type fact struct {
	want  any
	query string
	args  []any
}

func (f fact) call() string {
	text := ""
	for _, a := range f.args {
		if a == nil {
			text += ", nil"
		} else {
			text += fmt.Sprintf(", %q", a)
		}
	}
	return f.query + "(" + text[2:] + ")"
}

// rule is a requirement, stated as the facts that follow from it.
type rule struct {
	name, code string
	facts      func(m *model) []fact
}

var namesAreUnique = rule{"each user has their latest free name", "wrong-name", func(m *model) (facts []fact) {
	for _, user := range m.users {
		facts = append(facts, fact{m.nameOf[user], "nameOf", []any{user}})
	}
	for _, name := range m.names {
		facts = append(facts, fact{m.ownerOf[name], "ownerOf", []any{name}})
	}
	return facts
}}

const pageSize = 10

var feedsAreCurrent = rule{"a feed starts with the newest posts", "wrong-feed", func(m *model) (facts []fact) {
	for _, user := range m.users {
		texts := m.feed(user)
		facts = append(facts, fact{texts[:min(pageSize, len(texts))], "feed", []any{user, nil}})
	}
	return facts
}}

var countsAreExact = rule{"a tag's count is its number of posts", "wrong-count", func(m *model) (facts []fact) {
	for _, tag := range m.tags {
		facts = append(facts, fact{m.count(tag, m.users...), "count", []any{tag}})
	}
	return facts
}}
