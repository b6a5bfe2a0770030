package remote

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AnswerPrefix returns the header of the frame that answers r. It lets a caller build the frame itself instead of
// calling r.Answer. r must come from a request that a Conn has received.
func AnswerPrefix(r task.Reply) []byte {
	return binary.AppendUvarint([]byte{frameReply}, r.(*remoteReply).id)
}
