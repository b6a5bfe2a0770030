package rest

import (
	"context"
	"encoding/json"
	"errors"
	"reflect"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/transfer"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/engine/valuejson"
)

type Book struct {
	Seat  string
	Price float64
}

// fakeCluster is a client whose appends succeed or fail depending on the record. For example, appending "lost" fails
// with ErrLost.
type fakeCluster struct{ transfer.Client }

func (fakeCluster) DepotInfo(context.Context, string, string) (int, error) { return 1, nil }
func (fakeCluster) ProgramContext(context.Context, string) (*task.Program, error) {
	return &task.Program{RecordTypes: valuejson.Types{Structs: []reflect.Type{reflect.TypeFor[Book]()}}}, nil
}

func (fakeCluster) AppendContext(_ context.Context, _, _ string, v any, _ task.AckLevel) (engine.Pending, error) {
	if err := map[any]error{"refused": errors.New("refused"), "down": task.ErrNotStored}[v]; err != nil {
		return nil, err
	}
	return outcome{v}, nil
}

type outcome struct{ v any }

func (outcome) GiveUp() {}

func (o outcome) Wait(context.Context) (any, error) {
	return task.Acks{{Topology: "t", V: o.v}},
		map[any]error{"fails": &task.Failure{Topology: "t", Text: "oh"}, "lost": task.ErrLost}[o.v]
}

func TestBatch(t *testing.T) {
	for data, want := range map[string][]string{
		`[]`: {},
		`["#__L1", "#__?", "refused", "fails", 2, "lost"]`: {
			`{"stored":true,"returned":{"t":1}}`, `{"stored":false,"error":"nothing was stored: invalid value`,
			`{"stored":false,"error":"nothing was stored: refused"}`, `{"stored":true,"error":"the record was stored`,
			`{"stored":true,"returned":{"t":2}}`, `{"stored":null,"error":"the record may or may not`,
		},
		`["down", 1]`: {`{"stored":false,"error":`, `{"stored":false,"error":"nothing was stored: the record was not sent`},
	} {
		got, err := sendBatch(t.Context(), fakeCluster{}, "M", "*d", []byte(`{"data": `+data+`}`))
		if err != nil || len(got.Results) != len(want) || got.Failed != strings.Count(strings.Join(want, ""), `"error"`) {
			t.Fatalf("%s: %+v, %v", data, got, err)
		}
		for i, r := range got.Results {
			if b, err := json.Marshal(r); err != nil || !strings.HasPrefix(string(b), want[i]) {
				t.Errorf("%s: result %d is %s, want %s", data, i, b, want[i])
			}
		}
	}
	for data, want := range map[string]string{
		`5`: "must be a list of records", "[" + strings.Repeat("1,", maxBatchRecords) + "1]": "more than 10000 records",
	} {
		_, err := sendBatch(t.Context(), fakeCluster{}, "M", "*d", []byte(`{"data": `+data+`}`))
		if !isClientError(err) || !strings.Contains(err.Error(), want) {
			t.Errorf("%.20s: %v", data, err)
		}
	}
}

func TestBatchEnvelope(t *testing.T) {
	for body, want := range map[string]string{
		` {"data": [{"seat": "#__L1", "price": 2}, {"sead": ""}], "other": [{}], "Type": "Book"}`: `{"t":{"price":2.0,` +
			`"seat":"#__L1"}}},{"stored":false,"error":"nothing was stored: invalid value {\"sead\": \"\"}: Book: unknown key`,
		`{"type": null, "ackLevel": null, "data": ["#__L1"]}`: `{"t":1}`,
		`{"type": "Bok", "data": [{}]}`:                       `invalid "type": the module has no struct type "Bok"`,
		`{"type": 5, "data": [{}]}`:                           `"type" must be the name of a struct type`,
		`{"ackLevel": [], "data": [1]}`:                       `ackLevel must be`,
		`{"type": "Book"}`:                                    `must have the form`,
		`[1]`:                                                 `must have the form`,
		// A mistake in the syntax refuses the valid records that precede it.
		"{\"data\": [1,\n2,]}":            `trailing comma at line 2, column 2`,
		`{"data": [1, {"a": 1, "a": 2}]}`: `duplicate key "a" at line 1, column 23`,
		`{"data": [1], "data": [2]}`:      `duplicate key "data"`,
		`{"data": [1]} 2`:                 `unexpected data after the JSON value`,
		`{"data": [1`:                     `unexpected end of JSON input`,
	} {
		batch, err := sendBatch(t.Context(), fakeCluster{}, "M", "*d", []byte(body))
		got, _ := json.Marshal(batch)
		if isClientError(err) {
			got = []byte(err.Error())
		}
		if !strings.Contains(string(got), want) {
			t.Errorf("%s: got %s, %v, want %s", body, got, err, want)
		}
	}
}
