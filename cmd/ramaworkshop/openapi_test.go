//go:build unix

package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"testing"
)

// jsonAt returns the nested JSON object at the given key path, or nil if there is none.
func jsonAt(v any, keys ...string) map[string]any {
	m, _ := v.(map[string]any)
	if len(keys) == 0 {
		return m
	}
	return jsonAt(m[keys[0]], keys[1:]...)
}

// schemaMismatch describes how v violates a schema from the OpenAPI document, or returns "" if v is valid. It is
// stricter than JSON Schema: it also rejects fields that the schema does not list.
func schemaMismatch(doc, schema map[string]any, v any) string {
	if ref, ok := schema["$ref"].(string); ok {
		return schemaMismatch(doc, jsonAt(doc, "components", "schemas", path.Base(ref)), v)
	}
	if choices, ok := schema["anyOf"].([]any); ok {
		var all []string
		for _, c := range choices {
			if all = append(all, schemaMismatch(doc, jsonAt(c), v)); slices.Contains(all, "") {
				return ""
			}
		}
		return strings.Join(all, ", or ")
	}
	if schema == nil {
		return " has no schema"
	}
	if schema["type"] == nil {
		return ""
	}
	types := fmt.Sprint(schema["type"])
	kind := map[string]string{
		"<nil>": "null", "bool": "boolean", "string": "string", "float64": "number", "[]interface {}": "array",
		"map[string]interface {}": "object",
	}[fmt.Sprintf("%T", v)]
	if n, ok := v.(float64); ok && types == "integer" && !strings.Contains(fmt.Sprintf("%.6f.", n), ".000000.") ||
		!strings.Contains(strings.Replace(types, "integer", "number", 1), kind) {
		return fmt.Sprintf(" is %v, want %s", v, types)
	}
	switch v := v.(type) {
	case []any:
		for i, e := range v {
			if mismatch := schemaMismatch(doc, jsonAt(schema, "items"), e); mismatch != "" {
				return fmt.Sprintf("[%d]%s", i, mismatch)
			}
		}
	case map[string]any:
		required, _ := schema["required"].([]any)
		for _, name := range required {
			if _, ok := v[name.(string)]; !ok {
				return fmt.Sprintf(".%s is missing", name)
			}
		}
		for name, e := range v {
			field := jsonAt(schema, "properties", name)
			if field == nil {
				field = jsonAt(schema, "additionalProperties")
			}
			if mismatch := schemaMismatch(doc, field, e); mismatch != "" {
				return "." + name + mismatch
			}
		}
	}
	return ""
}

// TestOpenAPIResponses checks that a node serves every route listed in /openapi.json, and that the responses match
// their schemas.
func TestOpenAPIResponses(t *testing.T) {
	l := ledgerCluster(t)
	l.expect("running", "deploy", "--system-module", "monitoring", "--action", "launch", "--tasks", "1")
	var doc map[string]any
	if err := json.Unmarshal([]byte(strings.TrimPrefix(l.get("/openapi.json"), "200 ")), &doc); err != nil {
		t.Fatal(err)
	}
	const deposit = `{"#__record": ["ledger.Deposit", "to", "cents"], "to": "ann", "cents": 5}`
	untested := maps.Clone(jsonAt(doc, "paths"))
	for _, c := range []struct{ path, name, query, body, want string }{
		{"/rest/{module}/depot/{name}/append", "*in", "", `{"data": ` + deposit + `}`, `200 {"keep":5}`},
		{"/rest/{module}/depot/{name}/append", "*in", "", `{"data": 5}`, `400 `},
		{"/rest/{module}/depot/{name}/appendBatch", "*in", "", `{"data": [` + deposit + `, {"to": "bo"}]}`,
			`200 {"failed":0,"results":[{"stored":true,"returned":{"keep":5}},{"stored":true,"warning":"no topology`},
		{"/rest/{module}/depot/{name}/appendBatch", "*in", "", `{"data": [5, ` + strings.Replace(deposit, "5", `"x"`, 1) + `]}`,
			`207 {"failed":2,"results":[{"stored":false,`},
		{"/rest/{module}/depot/{name}/appendBatch", "*out", "", `{"data": [1]}`, `400 {"error":"module Ledger has no depot`},
		{"/rest/{module}/pstate/{name}/select", "$$cents", "", `["ann", ["all"]]`, `200 [5,5]`},
		{"/rest/{module}/pstate/{name}/selectOne", "$$cents", "", `["ann", ["first"]]`, `200 5`},
		{"/rest/{module}/pstate/{name}/selectOne", "$$cents", "", `["ann", ["all"]]`, `400 `},
		{"/rest/{module}/query/{name}/invoke", "same", "", `[{"#__set": [1]}]`, `200 [1]`},
		{"/api/modules", "", "", "", "200 [{"},
		{"/api/modules/{module}", "", "", "", "200 "},
		{"/api/modules/{module}/topologies/{name}", "keep", "", "", "200 "},
		{"/api/modules/{module}/topologies/{name}", "later", "", "", "200 "},
		{"/api/modules/{module}/topologies/{name}", "none", "", "", "404 "},
		{"/api/modules/{module}/depots/{name}", "*in", "", "", "200 "},
		{"/api/modules/{module}/pstates/{name}", "$$cents", "?partition=0", "", "200 "},
		{"/api/modules/{module}/pstates/{name}", "$$cents", "?partition=1", "", "200 "},
		{"/api/workers", "", "", "", "200 [{"},
		{"/api/nodes", "", "", "", "200 [{"},
		{"/api/conductors", "", "", "", "200 "},
		{"/api/operations", "", "", "", "200 [{"},
		{"/api/series", "", "?module=Ledger", "", "200 "},
		{"/api/series", "", "?module=Ledger&topology=keep", "", "200 "},
		{"/api/series", "", "?module=Ledger&depot=*in", "", "200 "},
		{"/api/series", "", "?module=Ledger&tasks", "", "200 "},
		{"/healthz", "", "", "", "200 ok"},
		{"/readyz", "", "", "", "200 ok"},
		{"/metrics", "", "", "", "200 # "},
	} {
		delete(untested, c.path)
		url := strings.NewReplacer("{module}", "Ledger", "{name}", c.name).Replace(c.path) + c.query
		method, got := "get", ""
		if c.body != "" {
			status, body := l.post(l.baseURL()+url, c.body, "")
			method, got = "post", fmt.Sprint(status, " ", body)
		} else {
			eventually(func() bool {
				got = l.get(url)
				return strings.HasPrefix(got, c.want) && !strings.Contains(got, `"points":[]`)
			})
		}
		if !strings.HasPrefix(got, c.want) {
			t.Errorf("%s: got %s, want %s", url, got, c.want)
		}
		status, body, _ := strings.Cut(got, " ")
		responses := jsonAt(doc, "paths", c.path, method, "responses")
		if responses[status] == nil && status >= "400" {
			status = "default"
		}
		content := jsonAt(responses, status, "content")
		if content["text/plain"] != nil {
			continue
		}
		var v any
		if err := json.Unmarshal([]byte(body), &v); err != nil {
			t.Errorf("%s: %v", url, err)
		} else if mismatch := schemaMismatch(doc, jsonAt(content, "application/json", "schema"), v); mismatch != "" {
			t.Errorf("%s: response%s", url, mismatch)
		}
	}
	for route := range untested {
		t.Errorf("no request tests %s", route)
	}
	partition := jsonAt(doc, "components", "schemas", "rest.Partition")
	for _, wrong := range []map[string]any{
		{"partition": 0.0, "start": 0.0}, {"partition": 0.5, "start": 0.0, "end": 0.0},
		{"partition": 0.0, "start": 0.0, "end": "0"}, {"partition": 0.0, "start": 0.0, "end": 0.0, "other": nil},
	} {
		if schemaMismatch(doc, partition, wrong) == "" {
			t.Errorf("%v matches the schema of a partition", wrong)
		}
	}
}
