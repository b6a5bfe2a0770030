// Package protocol defines what a learner's workshop and a class must agree on to share progress.
package protocol

import (
	"regexp"
	"time"
)

const (
	// ClassHeader marks the responses of a class.Server, as opposed to those of a proxy or a captive portal.
	ClassHeader = "Ramaworkshop-Class"
	// ClassIDHeader has the ID by which learners recognize a class.
	ClassIDHeader = "Ramaworkshop-Class-Id"
	// SequenceHeader has the sequence number of a request. In a response with status 409, it has the number that
	// superseded the request.
	SequenceHeader = "Ramaworkshop-Sequence"
	SequenceBits   = 53 // JSON tools can represent such numbers exactly
)

// JoinCodeFormat matches a join code.
var JoinCodeFormat = regexp.MustCompile(`^[a-z0-9]{4}-[a-z0-9]{4}$`)

// Superseded is the error for a request that is older than one that the class has already applied.
type Superseded struct{ Sequence int64 }

func (Superseded) Error() string { return "the class has a newer export from a copy of this folder" }

// HeartbeatInterval is how often unchanged progress is exported again. Repeating the export retries failed writes, and
// shows the teacher how long the learner has been stuck.
const HeartbeatInterval = time.Minute

// ShareTimeout is the time after which the shared directory or the server counts as unresponsive.
const ShareTimeout = 10 * time.Second

// LearnerFile returns the name of a learner's file in the directory of a class.
func LearnerFile(shareID string) string { return "learner-" + shareID + ".json" }
