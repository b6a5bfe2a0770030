package released

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"reflect"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/conductor"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestRaftLogsReplay checks that the Raft logs of earlier releases produce the same metadata as they did then.
// Otherwise, an upgrade would change the stored metadata. The fourth has reports of a damaged worker and replica.
func TestRaftLogsReplay(t *testing.T) {
	metadata := unpackArchive(t, "fourth/metadata")
	dirs := map[string]string{
		"second": unpackArchive(t, "second/killed"), "third": unpackArchive(t, "third/killed"), "fourth": metadata,
	}
	for _, name := range []string{"fifth", "sixth", "seventh", "eighth", "ninth"} {
		dirs[name] = unpackArchive(t, name+"/node")
		if err := os.Rename(dirs[name]+"/"+name+".json", metadata+"/"+name+".json"); err != nil {
			t.Fatal(err)
		}
	}
	for name, dir := range dirs {
		db, err := storage.Open(storage.Options{Dir: dir + "/node1/node"})
		if err != nil {
			t.Fatal(err)
		}
		state, replayErr := conductor.Replay(db)
		replayed, marshalErr := json.Marshal(state)
		recorded, readErr := os.ReadFile(metadata + "/" + name + ".json")
		var got, want any
		if err := errors.Join(replayErr, marshalErr, readErr, db.Close(),
			json.Unmarshal(replayed, &got), json.Unmarshal(recorded, &want)); err != nil {
			t.Fatal(err)
		}
		checkJSON(t, name, got, want)
	}
}

// checkJSON compares decoded JSON values. The objects in got may have additional fields.
func checkJSON(t *testing.T, path string, got, want any) {
	t.Helper()
	switch want := want.(type) {
	case map[string]any:
		if got, ok := got.(map[string]any); ok {
			for key := range want {
				checkJSON(t, path+"."+key, got[key], want[key])
			}
			return
		}
	case []any:
		if got, ok := got.([]any); ok && len(got) == len(want) {
			for i := range want {
				checkJSON(t, fmt.Sprintf("%s[%d]", path, i), got[i], want[i])
			}
			return
		}
	}
	if !reflect.DeepEqual(got, want) {
		t.Errorf("%s is %v, want %v", path, got, want)
	}
}
