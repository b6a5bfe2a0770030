package journal_test

import (
	"encoding/json"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/journal"
)

// TestSetJSON checks that the JSON for a write to a set shows whether the element already existed.
func TestSetJSON(t *testing.T) {
	for _, c := range []struct {
		e    journal.Entry
		want string
	}{
		{journal.Entry{Container: journal.InSet},
			`{"existed":false,"id":0,"kind":"write","millis":0,"new":null,"old":null,"path":["x"],"removed":false}`},
		{journal.Entry{Old: "x", Container: journal.InSet},
			`{"existed":true,"id":0,"kind":"write","millis":0,"new":null,"old":null,"path":["x"],"removed":false}`},
		{journal.Entry{Old: "x", Removed: true, Container: journal.InSet},
			`{"existed":true,"id":0,"kind":"write","millis":0,"new":null,"old":null,"path":["x"],"removed":true}`},
		{journal.Entry{Old: "a", New: "b"},
			`{"id":0,"kind":"write","millis":0,"new":"b","old":"a","path":["x"],"removed":false}`},
	} {
		c.e.Kind, c.e.Path = journal.Write, []any{"x"}
		got, err := json.Marshal(&c.e)
		if err != nil || string(got) != c.want {
			t.Errorf("got  %s, %v\nwant %s", got, err, c.want)
		}
	}
}
