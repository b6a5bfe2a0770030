package remote

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AnswerPrefix returns the header of a frame that replies to a request. It is for callers that build and send the frame
// themselves instead of calling r.Answer. r must be the Reply of a request that a Conn has received.
func AnswerPrefix(r task.Reply) []byte {
	return binary.AppendUvarint([]byte{frameReply}, r.(*remoteReply).id)
}
