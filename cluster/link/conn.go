package link

// A Conn carries frames in both directions, in order, until it fails. One goroutine may send while another receives.
type Conn interface {
	// Send sends the concatenation of the slices as one frame. It may block, and may return before the frame arrives.
	// The caller must not modify the bytes afterwards.
	Send(frame [][]byte) error
	// Receive returns the next frame. The caller owns the returned slice.
	Receive() ([]byte, error)
	// Close closes the connection, which makes blocked Send and Receive calls return an error. It is idempotent.
	Close()
	// Remote returns the peer's address, for error messages.
	Remote() string
}
