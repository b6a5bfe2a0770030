package client

// Address returns the address that was passed to Open.
func (o *Opened) Address() string { return o.nodes.home }
