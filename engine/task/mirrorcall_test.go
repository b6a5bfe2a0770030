package task

import (
	"testing"

	"github.com/ramaworkshop/ramaworkshop/engine/dataflow"
)

func TestMissingMirrorIsBlamed(t *testing.T) {
	_, _, notRunning := new(Env).peer("Users")
	for _, err := range []error{notRunning, goneError("$$names", "Users")} {
		if f := failureOf("t", &dataflow.RunError{At: "m.go:1", Reason: err}); f.Mirror != "Users" || f.At != "m.go:1" {
			t.Errorf("%v: got %#v, want the mirror Users", err, f)
		}
	}
}

// TestSilenceIsLimited checks that an unanswered call explains only its own topology's timeouts, and only for a while.
func TestSilenceIsLimited(t *testing.T) {
	th := &Thread{}
	th.noteSilence("join", "Users")
	if got, other := th.silentMirror("join"), th.silentMirror("other"); got != "Users" || other != "" {
		t.Errorf("got %q, and %q for another topology; want Users and nothing", got, other)
	}
	th.now += silenceExpiryMillis
	if got := th.silentMirror("join"); got != "" {
		t.Errorf("got %q from an expired report", got)
	}
}
