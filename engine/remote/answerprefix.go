package remote

import (
	"encoding/binary"

	"github.com/ramaworkshop/ramaworkshop/engine/task"
)

// AnswerPrefix returns the header of a reply frame. Use it to build and send a reply manually, instead of calling
// r.Answer. r must belong to a request that a Conn has received.
func AnswerPrefix(r task.Reply) []byte {
	return binary.AppendUvarint([]byte{frameReply}, r.(*remoteReply).id)
}
