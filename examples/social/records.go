package social

// This file defines the depot records. The module trusts their contents, so the service that appends them must
// authenticate the acting user.

// SignUp creates an account, unless the name is taken. Its depot is *signUps.
type SignUp struct {
	Name, DisplayName string
	// Key is an idempotency key that the client generates. It shows which request created the account.
	Key string
}

// Follow subscribes Follower to the future posts of Followee. Its depot is *follows.
type Follow struct{ Follower, Followee string }

// Unfollow ends a subscription. It uses the same depot as Follow, *follows, so that both kinds of record stay in order.
type Unfollow struct{ Follower, Followee string }

// NewPost publishes a post, now or later. Its depot is *posts.
type NewPost struct {
	Author, Text string
	// Key is an idempotency key that the client generates. An author's second record with the same key is ignored.
	Key string
	// At is the time of publication in milliseconds since 1970. Zero, or any other time in the past, means now.
	At int64
}

// CancelPost withdraws a scheduled post that has not been published. Its depot is *posts.
type CancelPost struct{ Author, Key string }

// Post is a published post.
type Post struct {
	// ID is unique in the module. An author's newer posts have smaller IDs.
	ID                int64
	Author, Key, Text string
}

// Page is a part of a timeline, with the most recently delivered post first.
type Page struct {
	Posts []Post
	// Cursor selects the next page.
	Cursor int64
}

// postRef is a timeline's reference to a post. Using references avoids copying the post's text to every timeline.
type postRef struct {
	Author string
	ID     int64
}

// fanOut is an unfinished delivery of a post. The followers after Cursor have yet to receive the post.
type fanOut struct {
	Post   postRef
	Cursor int64
}
