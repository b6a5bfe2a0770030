//go:build unix

package main

import (
	"encoding/json"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// baseURL returns the URL of node1's HTTP server.
func (l *learner) baseURL() string {
	l.Helper()
	log, err := os.ReadFile(filepath.Join(l.dir, ".cluster", "node1.log"))
	m := regexp.MustCompile(`(http://\S+) +web UI`).FindAllSubmatch(log, -1)
	if err != nil || m == nil {
		l.Fatalf("the node says %q, %v", log, err)
	}
	return string(m[len(m)-1][1])
}

// notesSource is the source of a module for testing REST input, such as values of the wrong type and strings that look
// like variables.
const notesSource = `package notes

import . "github.com/ramaworkshop/ramaworkshop/rama"
import "github.com/ramaworkshop/ramaworkshop/rama/ops"

var Notes = Module("Notes", func(setup *Setup, topologies *Topologies) {
	setup.DeclareDepot("*notes", HashBy("who"))
	setup.DeclareDepot("*things", HashBy(ops.Identity))
	setup.DeclareDepot("*astray", PartitionBy(func(v any, n int) int { return n }))
	setup.DeclareDepot("*closed", Disallow)

	keep := topologies.Stream("keep")
	keep.DeclarePState("$$notes", MapSchema(String, MapSchema(String, Object)))
	keep.DeclarePState("$$own", MapSchema(String, Long), Private)
	keep.DeclarePState("$$index", MapSchema(String, MapSchema(String, Long).Subindexed()))
	keep.Source("*notes", Keys("*who", "*what", "*value"),
		LocalTransform("$$notes", Key("*who", "*what"), TermVal("*value")),
		LocalTransform("$$index", Key("*who", "*what"), TermVal(1)),
		AckReturn("*value"),
	)
	every := topologies.Stream("every")
	every.DeclarePState("$$things", MapSchema(Object, Object))
	every.Source("*things", "*t",
		LocalTransform("$$things", Key("*t"), TermVal("*t")),
		AckReturn("*t"),
	)
	topologies.Query("whole", In("*who"), "*all",
		HashPartition("*who"),
		LocalSelect("$$index", Key("*who"), View(ops.Inc)).Out("*all"),
		OriginPartition(),
	)
	topologies.Query("count", In("*who"), "*n",
		HashPartition("*who"),
		LocalSelect("$$notes", Key("*who"), View(ops.Count)).Out("*n"),
		OriginPartition(),
	)
})
`

// TestREST checks appends, selects and queries through the REST API, including their error responses.
func TestREST(t *testing.T) {
	t.Parallel()
	l := newLearner(t)
	l.startCluster(1)
	source := filepath.Join(t.TempDir(), "notes.go")
	if err := os.WriteFile(source, []byte(notesSource), 0o600); err != nil {
		t.Fatal(err)
	}
	l.expect("Module Notes is running", "deploy", "--action", "launch", "--source", source, "--tasks", "4")
	at := l.baseURL()
	for _, q := range []struct {
		path, body string
		status     int
		// want is the expected prefix of the response body or error message. If want contains "...", the text after the
		// dots may appear anywhere.
		want string
	}{
		{"depot/*notes/append", `{"data": {"who": "al", "what": "xs", "value": [1, 2, 3]}}`, 200, `{"keep":[1,2,3]}`},
		{"depot/*notes/append", `{"data": {"who": "al", "what": "<b>", "value": 1.0}}`, 200, `{"keep":1.0}`},
		{"depot/*notes/append", `{"data": {"who": "al", "what": "n"}, "ackLevel": "appendAck"}`, 200, `{}`},
		{"pstate/$$notes/selectOne", `["nobody"]`, 200, `null`},
		{"pstate/$$notes/selectOne", `["al", ["subselect", ["mapKeys"], ["pred=", "<b>"]]]`, 200, `["\u003cb\u003e"]`},
		{"pstate/$$notes/select", `[["pkey", "al"], ["mapKeys"]]`, 200, `["al"]`},
		{"pstate/$$notes/select", `["al", "xs", ["all"], "#__fodd?"]`, 200, `[1,3]`},
		{"pstate/$$notes/select", `["al", "xs", ["multi-path", [["first"]], [["last"]]], ["view", "#__f+", 1]]`, 200, `[2,4]`},
		{"query/count/invoke", `["al"]`, 200, `3`},

		// A string round-trips unchanged, even if it looks like a variable or another value.
		{"depot/*things/append", `{"data": "*al"}`, 200, `{"every":"*al"}`},
		{"pstate/$$things/selectOne", `["*al"]`, 200, `"*al"`},
		{"depot/*things/append", `{"data": "#__K#__hello"}`, 200, `{"every":"#__hello"}`},
		{"pstate/$$things/selectOne", `["#__K#__hello"]`, 200, `"#__hello"`},
		{"pstate/$$things/selectOne", `[null]`, 200, `null`},

		// Map keys can have type tags too: "#__L10" is the integer 10. In a response, every map is a JSON object, so
		// that key comes back as "10".
		{"depot/*notes/append", `{"data": {"#__Kwho": "bo", "what": "at", "value": {"#__L10": "x", "#__L20": "y"}}}`, 200,
			`{"keep":{"10":"x","20":"y"}}`},
		{"pstate/$$notes/selectOne", `["bo", "at", 20]`, 200, `"y"`},
		{"pstate/$$notes/selectOne", `["bo", "at", ["sortedMapRange", 0, 15]]`, 200, `{"10":"x"}`},

		// If a record fails, the error must state whether the record was stored.
		{"depot/*notes/append", `{"data": {"who": 7, "what": "x"}}`, 500,
			`the record was stored, so retrying would create a duplicate; processing failed: topology keep: ..."stored":true}`},
		{"depot/*astray/append", `{"data": 1}`, 500,
			`nothing was stored: the depot partitioner returned 4, but the result must be from 0 to 3..."stored":false}`},

		// Invalid requests, which a retry cannot fix.
		{"depot/*notes/append", `{"data": 5}`, 400, `append to *notes: the depot partitions by the key "who"`},
		{"depot/*closed/append", `{"data": 5}`, 400, `append to *closed: `},
		{"depot/*note/append", `{"data": 5}`, 400, `module Notes has no depot *note; did you mean *notes?`},
		{"depot/*notes/append", `"hello"`, 400, `the request body must have the form {"data": "hello", "ackLevel": "ack"}, but got "hello"`},
		{"depot/*notes/append", `hello`, 400, `the request body is not valid JSON: invalid character 'h'...line 1, column 1`},
		{"depot/*notes/append", `{"data": 1, "ackLevel": 1}`, 400, `ackLevel must be ...but got 1`},
		{"depot/*notes/append", `{"data": "#__hello"}`, 400, `invalid value "#__hello": #__hello: #__ must be followed by`},
		{"depot/*notes/append", "{\"data\": \"a\xff\"}", 400, `the request body is not valid JSON: invalid UTF-8 at byte 11 (0xff), line 1, column 12`},
		{"depot/*notes/append", `{"data": "` + strings.Repeat("x", 129<<20) + `"}`, 400, "the request body exceeds 128 MB"},
		{"pstate/$$note/select", `["al"]`, 400, `module Notes has no PState $$note; did you mean $$notes?`},
		{"pstate/$$own/select", `["al"]`, 400, `select from $$own: the PState is private`},
		{"pstate/$$notes/select", `[["mapKeys"]]`, 400, `select from $$notes: cannot determine which task to read from`},
		{"pstate/$$notes/select", `["al", ["mapKey"]]`, 400, `path Key("al"), MapKey: `},
		{"query/total/invoke", `[]`, 400, `module Notes has no query topology total`},
		{"query/count/invoke", `[]`, 400, `query count takes 1 argument, but got 0`},
		{"query/count/invoke", `"al"`, 400, `the request body must be a list of arguments, such as ["hello", 3], but got "al"`},

		// Paths that do not apply to the stored data.
		{"pstate/$$notes/selectOne", `["al", "xs", ["all"]]`, 400,
			"selectOne requires exactly one value, but the path visits 3"},
		{"pstate/$$notes/select", `["al", "xs", ["mapKeys"]]`, 400, "select from $$notes: "},
		{"pstate/$$notes/select", `["al", "xs", ["nth", "x"]]`, 400, "select from ...an index must be a Long"},
		{"pstate/$$notes/select", `["al", "xs", ["srange", 2, 9]]`, 400, "select from $$notes: "},
		{"pstate/$$notes/select", `["al", "xs", 0, ["view", "#__f/", 0]]`, 400, "select from ...division by zero"},
		{"pstate/$$index/select", `["al"]`, 400, "select from ...cannot be read as one value"},
		{"pstate/$$index/selectOne", `[["pkey", "al"], ["mapVals"]]`, 400, "select from ...cannot be read as one value"},
		{"pstate/$$index/select", `["al", ["view", "#__finc"]]`, 400, "select from $$index: "},
		{"pstate/$$index/select", `["al", ["view", "#__fnth", 0]]`, 400, "select from ...it is not a List"},

		// In a query, the same path is a failure of the module's code.
		{"query/whole/invoke", `["al"]`, 500, "topology whole: "},
	} {
		status, got := l.post(at+"/rest/Notes/"+q.path, q.body, "")
		prefix, substr, _ := strings.Cut(q.want, "...")
		message := got
		if status != http.StatusOK {
			var failed struct{ Error string }
			if err := json.Unmarshal([]byte(got), &failed); err != nil {
				t.Errorf("%s of %.80s: the error is not JSON: %v", q.path, q.body, err)
			}
			message = failed.Error
		}
		if status != q.status || !strings.HasPrefix(message, prefix) || !strings.Contains(got, substr) {
			t.Errorf("%s of %.80s is %d %s", q.path, q.body, status, got)
		}
	}
	if status, got := l.post(at+"/rest/Note/depot/*notes/append", `{"data": 1}`, ""); status != 400 ||
		!strings.Contains(got, "no such module is running") {
		t.Errorf("a module that is not there: %d %s", status, got)
	}
	status, got := l.post(at+"/rest/Notes/depot/*notes/append", `{"data": 1}`, "https://example.org")
	if status != 403 || !strings.Contains(got, `{"error":"cross-origin requests`) {
		t.Errorf("from another site: %d %s", status, got)
	}
}

// post sends a POST request, and returns the response's status and body. It sets the Origin header unless origin is
// "".
func (l *learner) post(url, body, origin string) (status int, response string) {
	l.Helper()
	r, err := http.NewRequestWithContext(l.Context(), http.MethodPost, url, strings.NewReader(body))
	if err != nil {
		l.Fatal(err)
	}
	if origin != "" {
		r.Header.Set("Origin", origin)
	}
	a, err := http.DefaultClient.Do(r)
	if err != nil {
		l.Fatal(url, err)
	}
	defer a.Body.Close()
	b, err := io.ReadAll(a.Body)
	if err != nil {
		l.Fatal(url, err)
	}
	return a.StatusCode, string(b)
}
