package remote

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AnswerPrefix returns the header of a reply frame, for callers that encode the reply themselves instead of calling
// r.Answer. The argument must come from a request that a Conn has received.
func AnswerPrefix(r task.Reply) []byte {
	return binary.AppendUvarint([]byte{frameReply}, r.(*remoteReply).id)
}
