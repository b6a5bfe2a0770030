// Package link delivers messages between two processes, in order and exactly once for as long as both are running,
// even if their connection fails. Messages are opaque byte slices.
//
// A Host represents this process. It dials other processes and accepts their connections. In both cases the result is a
// bidirectional Link. A Link survives the loss of a connection: it numbers its frames, keeps them until they are
// acknowledged, and resends them after reconnecting.
//
// A restarted process has a higher incarnation number and counts as a different peer. The links to the old process end
// with a call to Handler.Gone.
//
// Conn abstracts the transport. Processes use length-prefixed frames over TCP or TLS (Network, Listen). Tests use
// Memory.
//
// # Wire format
//
// The dialer sends a greeting and the listener answers it. After this handshake, both sides send frames:
//
//	greeting   "ramalink" version self, release, link, attempt, expected ID, known incarnation, progress, payload
//	answer     "ramalink" version 0 self, progress; or, for a refusal, "ramalink" version code reason
//	messages   1 ack number (length bytes)...
//	part       2 ack number total offset bytes
//	confirmed  3 ack
//	end        4 code reason
//
// Numbers are varints, and the version is protocol.Number. The listener refuses a greeting with another version. So
// that any two releases can report this, neither the format of a refusal nor the greeting up to "release" may change.
package link
