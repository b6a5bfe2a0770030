package webui

import (
	"net/http"
	"net/http/httptest"
	"regexp"
	"testing"
)

// TestAssetsAreKept checks that browsers can cache a style sheet or script until its content changes.
func TestAssetsAreKept(t *testing.T) {
	pages := newLargeCluster()
	get := func(path string) *httptest.ResponseRecorder {
		w := httptest.NewRecorder()
		pages.ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
		if w.Code != http.StatusOK {
			t.Errorf("%s answers %d", path, w.Code)
		}
		return w
	}
	linked := regexp.MustCompile(`"(/assets/[^"]+)"`).FindAllStringSubmatch(get("/nodes").Body.String(), -1)
	if len(linked) != 4 {
		t.Errorf("the page needs %v", linked)
	}
	for _, l := range linked {
		if got := get(l[1]).Header().Get("Cache-Control"); got != "max-age=31536000, immutable" {
			t.Errorf("%s is kept by %q", l[1], got)
		}
	}
	for _, path := range []string{"/assets/page.css", "/assets/page.css?before", "/nodes"} {
		if got := get(path).Header().Get("Cache-Control"); got != "no-cache" {
			t.Errorf("%s is kept by %q", path, got)
		}
	}
}
