package torture

import (
	"context"
	"math/rand/v2"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	"github.com/ramaworkshop/ramaworkshop/engine/value"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

const userDepot, listDepot = "*userDepot", "*listDepot"

// These are the record types of examples/todo. They are redeclared here because a main package cannot be imported.
var (
	createList = value.RecordTypeOf("main.CreateList", "listID", "username", "name")
	shareList  = value.RecordTypeOf("main.ShareList", "username", "listID", "toUsername")
	addTodo    = value.RecordTypeOf("main.AddTodo", "listID", "todoID", "content")
	editTodo   = value.RecordTypeOf("main.EditTodo", "listID", "todoID", "field", "value")
)

// todo is a workload for the to-do app. It creates and shares lists, and adds and completes items. It sends no move or
// remove commands, because retries can reorder them and change the result.
//
// The results are checked by setModel, so each list is represented as two sets of integers. For a list named "a",
// adding item 5 puts 5 in the set "a", and completing the item also puts -5 there. Sharing the list with user 7 puts 7
// in the set "a/owners".
type todo struct {
	setModel
	mu    sync.Mutex
	lists map[string]*todoList // the lists whose creation was acknowledged
}

// todoList holds the open items of one list. An item is open if its append was acknowledged and no client has tried to
// complete it yet.
type todoList struct{ open []int64 }

const ownersSuffix = "/owners"

func uuidOf(name string) any { return uuid.NewSHA1(uuid.Nil, []byte(name)) }

func (t *todo) write(ctx context.Context, s session, worker int, id int64) op {
	key, name := keyOn(worker, id, uuidOf), strconv.FormatInt(id, 10)
	listID, owner, choice := uuidOf(key), "owner of "+key, rand.IntN(4)
	t.mu.Lock()
	list, item := t.lists[key], int64(0)
	if list != nil && len(list.open) > 0 && choice == 0 {
		item, list.open = list.open[0], list.open[1:]
	}
	t.mu.Unlock()

	var o op
	switch {
	case list == nil:
		o = s.append(ctx, op{Key: key}, listDepot, value.NewRecord(createList, listID, owner, name))
	case item != 0:
		edit := value.NewRecord(editTodo, listID, uuidOf(strconv.FormatInt(item, 10)), "completed", true)
		return s.append(ctx, op{Key: key, Value: -item}, listDepot, edit)
	case choice == 1:
		return s.append(ctx, op{Key: key + ownersSuffix, Value: id}, userDepot,
			value.NewRecord(shareList, owner, listID, name))
	default:
		o = s.append(ctx, op{Key: key, Value: id}, listDepot, value.NewRecord(addTodo, listID, uuidOf(name), name))
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	switch {
	case o.Outcome != acknowledged:
	case list != nil:
		list.open = append(list.open, id)
	case t.lists[key] == nil:
		t.lists[key] = &todoList{}
	}
	return o
}

func (*todo) read(ctx context.Context, s session, key string) (elements []int64, err error) {
	if list, ok := strings.CutSuffix(key, ownersSuffix); ok {
		owners, err := selectInto[string](ctx, s, "$$lists", rama.Key(uuidOf(list), "owners"), rama.All)
		for _, owner := range owners {
			if owner != "owner of "+list {
				elements = append(elements, elementOf(owner))
			}
		}
		return elements, err
	}
	items, err := selectInto[*value.Record](ctx, s, "$$lists", rama.Key(uuidOf(key), "items"), rama.All)
	for _, item := range items {
		n := elementOf(value.Text(item.Get("content")))
		if elements = append(elements, n); item.Get("completed") == true {
			elements = append(elements, -n)
		}
	}
	return elements, err
}

// elementOf parses the numeric name of a to-do item or user, such as "42". It returns 0 for an invalid name. The
// workload never writes 0, so the checks then report a violation.
func elementOf(name string) int64 {
	n, _ := strconv.ParseInt(name, 10, 64)
	return n
}

// checkTelemetry checks the to-do app's usage counters in $$telemetry. Each record in *listDepot must be counted
// exactly once.
func checkTelemetry(ctx context.Context, s session) error {
	var counted, records int64
	for _, o := range s.history.ops {
		if o.Depot == listDepot {
			records += int64(o.Copies)
		}
	}
	for minute := s.history.began.Unix()/60 - 1; minute <= time.Now().Unix()/60+1; minute++ {
		counts, err := selectInto[int64](ctx, s, "$$telemetry", rama.Key(minute), rama.MapVals)
		if err != nil {
			return err
		}
		for _, n := range counts {
			counted += n
		}
	}
	if counted != records {
		return violation("unbalanced", "$$telemetry counts %d commands, but %s has %d", counted, listDepot, records)
	}
	return nil
}
