package remote

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AnswerPrefix returns the frame header of an answer to r. It is for callers that build and send the frame themselves
// instead of calling r.Answer. r must belong to a message that a Conn has received.
func AnswerPrefix(r task.Reply) []byte {
	return binary.AppendUvarint([]byte{frameReply}, r.(*remoteReply).id)
}
