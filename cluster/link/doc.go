// Package link carries messages between two processes: in order, each exactly once between two living ones, however
// often the connection between them breaks. A message is bytes; what they mean is the callers' affair.
//
// A Host stands for this process. It dials others, and accepts those that dial it. Either way a Link comes of it, which
// carries both ways and outlives its connections: frames are numbered, kept until they are confirmed, and sent again to
// the same process after a break. A process that starts again is another one, with a larger incarnation; whoever talked
// to the one before is told so (Handler.Gone).
//
// Conn hides the transport. Processes use length-prefixed frames over TCP or TLS (Network, Listen), or a gRPC stream if
// one of them is of an earlier release. Tests use Memory.
//
// # What travels
//
// The one who dials sends a greeting, the other answers it; from then on each side sends frames:
//
//	greeting   "ramalink" version self, link, attempt, ID it wants, incarnation it met, frames taken, caller's bytes
//	answer     "ramalink" version 0 self, frames taken; or "ramalink" version code sentence
//	messages   1 confirmed number (length bytes)...
//	part       2 confirmed number total offset bytes
//	confirmed  3 confirmed
//	end        4 code sentence
//
// Numbers are varints. The fields up to self, and those of a refusal, stay as they are in every version, so that a
// process that meets another version can say so.
package link
