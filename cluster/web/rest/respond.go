package rest

import (
	"encoding/json"
	"net/http"
)

// problem is the body of an error response.
type problem struct {
	Error string `json:"error"`
}

// Error is like http.Error, but responds with JSON: {"error": message}.
func Error(w http.ResponseWriter, message string, status int) { respond(w, status, problem{message}) }

// respond sends v as JSON.
func respond(w http.ResponseWriter, status int, v any) {
	b, err := json.Marshal(v)
	if err != nil {
		Error(w, "cannot encode the response as JSON: "+err.Error(), http.StatusInternalServerError)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	w.Header().Set("X-Content-Type-Options", "nosniff")
	w.WriteHeader(status)
	_, _ = w.Write(append(b, '\n')) // fails only if the client has disconnected
}
