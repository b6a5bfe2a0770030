package rest

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/storage"
)

// TestFailedAppend checks the response to a failed append. Both the "stored" field and the message must state whether
// the record was stored.
func TestFailedAppend(t *testing.T) {
	for _, c := range []struct {
		err  error
		want string
	}{
		{errors.New("no node answers"), `{"error":"nothing was stored: no node answers","stored":false}`},
		{&afterSendError{fmt.Errorf("%w: the disk is full", task.ErrNotStored)},
			`{"error":"nothing was stored: the disk is full","stored":false}`},
		{&afterSendError{&task.Failure{Topology: "t", Text: "oh"}},
			`{"error":"the record was stored, so retrying would create a duplicate; processing failed: topology t: oh","stored":true}`},
		{&afterSendError{fmt.Errorf("%w, but the disk is full", task.ErrStored)},
			`{"error":"the record was stored, but the disk is full","stored":true}`},
		{&afterSendError{storage.ErrUnsure}, `{"error":"the record may or may not have been stored, so retrying can create a ` +
			`duplicate: the write may or may not have been stored","stored":null}`},
		// The module was removed after the record had been sent.
		{&afterSendError{fmt.Errorf("module M: %w", engine.ErrModuleNotFound)},
			`{"error":"the record may or may not have been stored, so retrying can create a duplicate: module M: ` +
				`no such module is running","stored":null}`},
	} {
		b, err := json.Marshal(failedAppend(c.err))
		if err != nil || string(b) != c.want || isClientError(c.err) {
			t.Errorf("%v: %s, %v", c.err, b, err)
		}
	}
}

// unreadableBody is a request body that fails the test if it is read.
type unreadableBody struct{ t *testing.T }

func (e unreadableBody) Read([]byte) (int, error) {
	e.t.Error("the body was read")
	return 0, io.EOF
}

// TestTooLong checks that a request whose Content-Length is too large is rejected without reading the body.
func TestTooLong(t *testing.T) {
	h := New(func(context.Context) (*client.Opened, error) { return nil, errors.New("no cluster is needed") })
	r := httptest.NewRequestWithContext(t.Context(), http.MethodPost, "/rest/M/depot/*d/append", unreadableBody{t})
	r.ContentLength = maxBodyBytes + 1
	w := httptest.NewRecorder()
	h.ServeHTTP(w, r)
	if w.Code != http.StatusBadRequest || !strings.Contains(w.Body.String(), "exceeds 128 MB") {
		t.Errorf("%d %s", w.Code, w.Body)
	}
}

// TestUnknown checks that the response to an unknown route lists the valid routes.
func TestUnknown(t *testing.T) {
	open := func(context.Context) (*client.Opened, error) { return nil, errors.New("no cluster is needed") }
	modules, cluster := New(open), Cluster(open, nil)
	for _, c := range []struct {
		h                    http.Handler
		method, url          string
		status               int
		wantError, wantRoute string
	}{
		{modules, "POST", "/rest/M/depots/*d/append", 404, "unknown route /rest/M/depots/*d/append", "POST /rest/MODULE/depot/*DEPOT/append"},
		{modules, "GET", "/rest/", 404, "unknown route /rest/", "POST /rest/MODULE/pstate/$$PSTATE/selectOne"},
		{modules, "POST", "/rest/a/b/query/q/invoke", 404, "encode a slash in a name as %2F", "POST /rest/MODULE/query/QUERY/invoke"},
		{modules, "GET", "/rest/M/query/q/invoke", 405, "/rest/M/query/q/invoke requires POST, not GET", "POST /rest/MODULE/query/QUERY/invoke"},
		{cluster, "GET", "/api/module", 404, "unknown route /api/module", "GET /api/modules/MODULE/topologies/TOPOLOGY"},
		{cluster, "DELETE", "/api/modules/M", 405, "/api/modules/M requires GET, not DELETE", "GET /api/modules/MODULE"},
	} {
		w := httptest.NewRecorder()
		c.h.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), c.method, c.url, http.NoBody))
		var got Unknown
		if err := json.Unmarshal(w.Body.Bytes(), &got); err != nil || w.Code != c.status ||
			!strings.Contains(got.Error, c.wantError) || !slices.Contains(got.Requests, c.wantRoute) {
			t.Errorf("%s %s: %d, %+v, %v", c.method, c.url, w.Code, got, err)
		}
	}
}
