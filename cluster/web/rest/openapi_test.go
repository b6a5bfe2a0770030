package rest

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"regexp"
	"slices"
	"strings"
	"testing"
)

// TestOpenAPIRoutes checks that the OpenAPI document lists exactly the routes that the handlers serve.
// TestOpenAPIResponses, in cmd/ramaworkshop, compares the document with a node's responses.
func TestOpenAPIRoutes(t *testing.T) {
	w := httptest.NewRecorder()
	Cluster(nil, nil).ServeHTTP(w, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/openapi.json", nil))
	var doc struct {
		Paths      map[string]map[string]any
		Components struct{ Schemas map[string]map[string]any }
	}
	if err := json.Unmarshal(w.Body.Bytes(), &doc); err != nil {
		t.Fatal(err)
	}
	var described []string
	for path, methods := range doc.Paths {
		for method := range methods {
			described = append(described, strings.ToUpper(method)+" "+placeholders.Replace(path))
		}
	}
	served := slices.Concat(New(nil).(*routeMux).routes, Cluster(nil, nil).(*routeMux).routes,
		[]string{"GET /healthz", "GET /readyz", "GET /metrics"})
	slices.Sort(described)
	if slices.Sort(served); !slices.Equal(described, served) {
		t.Errorf("the document has\n%q\nbut the handlers serve\n%q", described, served)
	}
	for _, ref := range regexp.MustCompile(`"#/components/schemas/([^"]*)"`).FindAllStringSubmatch(w.Body.String(), -1) {
		if doc.Components.Schemas[ref[1]] == nil {
			t.Errorf("the schema %s is missing", ref[1])
		}
	}
}
