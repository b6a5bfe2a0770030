package social

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ramaworkshop/ramaworkshop/engine/sched"
	"github.com/ramaworkshop/ramaworkshop/internal/simtest"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
)

type settings = map[string]string

// network is a social network under test. Its methods retry any call that an injected fault interrupts.
type network struct {
	t *testing.T
	Client
}

func launch(t *testing.T, s settings, l Launch, users ...string) network {
	t.Helper()
	n := network{t, Client{NewCluster()}}
	t.Cleanup(func() { n.Cluster.Close() })
	m := Social.WithSettings(s).WithSecrets(map[string]string{"WEBHOOK_KEY": signingKey})
	n.must(func() error {
		if err := n.Cluster.Launch(t.Context(), m, l); !errors.Is(err, ErrModuleExists) {
			return err
		}
		return nil
	})
	for _, name := range users {
		n.must(func() error { return n.SignUp(t.Context(), SignUp{Name: name, Key: "first"}) })
	}
	return n
}

func (n network) must(f func() error) {
	n.t.Helper()
	err := f()
	for simtest.Unsure(err) {
		err = f()
	}
	if err != nil {
		n.t.Fatal(err)
	}
}

func (n network) follow(follower, followee string) {
	n.t.Helper()
	n.must(func() error { return n.Follow(n.t.Context(), Follow{follower, followee}) })
}

// post publishes a post, and uses its text as the idempotency key.
func (n network) post(author, text string, at int64) {
	n.t.Helper()
	n.must(func() error { return n.Post(n.t.Context(), NewPost{Author: author, Text: text, Key: text, At: at}) })
}

// timeline returns the texts of a whole timeline, which it reads in small pages.
func (n network) timeline(user string) (texts []string) {
	n.t.Helper()
	for page := (Page{}); ; {
		cursor := page.Cursor
		n.must(func() (err error) {
			page, err = n.Timeline(n.t.Context(), user, cursor, 2)
			return err
		})
		if len(page.Posts) == 0 {
			return texts
		}
		for _, p := range page.Posts {
			texts = append(texts, p.Text)
		}
	}
}

func (n network) expect(user string, want ...string) {
	n.t.Helper()
	if got := n.timeline(user); !slices.Equal(got, want) {
		n.t.Errorf("the timeline of %s is %q, want %q", user, got, want)
	}
}

func launchSimulated(t *testing.T, s settings, users ...string) (network, *SimTime) {
	t.Helper()
	clock := StartSimTime()
	t.Cleanup(func() { clock.Close() })
	return launch(t, s, Launch{Tasks: 4}, users...), clock
}

func TestAccountsAndFollows(t *testing.T) {
	n, _ := launchSimulated(t, nil, "alice", "*bob")
	for key, want := range map[string]error{"first": nil, "second": ErrNameTaken} {
		if err := n.SignUp(t.Context(), SignUp{Name: "alice", Key: key}); !errors.Is(err, want) {
			t.Errorf("signing up with the key %s: got %v, want %v", key, err, want)
		}
	}
	for f, want := range map[Follow]bool{{"alice", "*bob"}: true, {"alice", "alice"}: false, {"alice", "nobody"}: false} {
		n.follow(f.Follower, f.Followee)
		if got, err := n.Follows(t.Context(), f); got != want || err != nil {
			t.Errorf("%v: got %v, %v", f, got, err)
		}
	}
}

func TestTimelines(t *testing.T) {
	n, clock := launchSimulated(t, settings{"timeline.length": "3"}, "alice", "bob", "carol")
	n.follow("bob", "alice")
	n.follow("carol", "alice")
	n.follow("carol", "bob")
	for _, p := range [][2]string{{"alice", "a1"}, {"bob", "b1"}, {"alice", "a1"}, {"nobody", "n1"}, {"alice", "a2"}} {
		n.post(p[0], p[1], 0)
		clock.Advance(time.Second)
	}
	n.expect("alice", "a2", "a1")
	n.expect("carol", "a2", "b1", "a1")
	n.expect("nobody")

	n.must(func() error { return n.Unfollow(t.Context(), Unfollow{"bob", "alice"}) })
	// Check that a record of an unknown type does not block the microbatch topology.
	n.must(func() error { return n.append(t.Context(), "*posts", M{"author": "alice"}) })
	n.post("alice", "a3", 0)
	clock.Advance(time.Second)
	n.expect("bob", "a2", "b1", "a1")
	n.expect("carol", "a3", "a2", "b1")
}

func TestScheduledPosts(t *testing.T) {
	n, clock := launchSimulated(t, nil, "alice", "bob")
	n.post("alice", "later", 10_000)
	n.post("alice", "never", 10_000)
	n.must(func() error { return n.Cancel(t.Context(), CancelPost{"alice", "never"}) })
	n.post("alice", "never", 10_000) // a duplicate must not revive the canceled post
	clock.Advance(9 * time.Second)
	n.expect("alice")
	n.follow("bob", "alice")
	clock.Advance(2 * time.Second)
	n.expect("bob", "later")
}

func TestFanOutInChunks(t *testing.T) {
	n, clock := launchSimulated(t, settings{"fanout.chunk": "2"}, "alice")
	fans := []string{"f1", "f2", "f3", "f4", "f5"}
	for _, fan := range fans {
		n.follow(fan, "alice")
	}
	n.post("alice", "hello", 0)
	n.must(func() error { return n.Cluster.WaitForMicrobatch(t.Context(), "Social", "posts", 1) })
	var reached []int
	for range 8 {
		reached = append(reached, len(slices.DeleteFunc(slices.Clone(fans), func(f string) bool { return n.timeline(f) == nil })))
		clock.Advance(250 * time.Millisecond)
	}
	if reached = slices.Compact(reached); !slices.Equal(reached, []int{2, 4, 5}) {
		t.Errorf("the post reached %v followers, step by step", reached)
	}
}

func TestInvalidSettings(t *testing.T) {
	for key, value := range (settings{"fanout.chunk": "0", "timeline.length": "many", "webhook.url": "hooks"}) {
		c := NewCluster(Seed(1))
		err := c.Launch(t.Context(), Social.WithSettings(settings{key: value}), Launch{Tasks: 1})
		if err == nil || !strings.Contains(err.Error(), key) {
			t.Errorf("%s=%s: got %v", key, value, err)
		}
		c.Close()
	}
}

// TestSimSocial injects faults, and checks that each post still reaches each follower's timeline exactly once. Each
// post must also reach the webhook at least once.
func TestSimSocial(t *testing.T) {
	for seed, last := simtest.Seeds(suite.Size[int64](3, 24)); seed <= last && !t.Failed(); seed++ {
		simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
			postUnderFaults(t, seed, sim, Launch{Tasks: 4, Threads: 2})
		})
	}
}

func TestSimSocialReplicated(t *testing.T) {
	suite.OnlyLong(t)
	for seed, last := simtest.Seeds(4); seed <= last && !t.Failed(); seed++ {
		simtest.One(t, seed, func(t *testing.T, seed int64, sim *sched.Sim) {
			sim.Faults = simtest.ReplicaFaults(seed)
			postUnderFaults(t, seed, sim, Launch{Tasks: 4, Threads: 2, Workers: 2, ReplicationFactor: 3})
		})
	}
}

func postUnderFaults(t *testing.T, seed int64, sim *sched.Sim, l Launch) {
	// Disable clock faults. They set the clock back by up to two days, which would postpone scheduled work.
	sim.Faults.Clock = 0
	users := []string{"alice", "bob", "carol", "dave", "erin", "frank"}
	r := newReceiver(t, nil)
	n := launch(t, settings{"fanout.chunk": "2", "webhook.url": r.URL}, l, users...)
	rng := rand.New(rand.NewPCG(uint64(seed), 1))
	readers := map[string][]string{}
	for _, author := range users {
		for _, user := range users {
			if user == author || rng.IntN(3) > 0 {
				n.follow(user, author)
				readers[author] = append(readers[author], user)
			}
		}
	}
	const posts = 12
	want := map[string][]string{}
	for i := range posts {
		author, text := users[rng.IntN(len(users))], fmt.Sprintf("post %02d", i)
		n.post(author, text, NowMillis()+rng.Int64N(6000)-3000)
		for _, user := range readers[author] {
			want[user] = append(want[user], text)
		}
		sim.Advance(rng.Int64N(600))
	}
	sim.Advance(5000)
	sim.Calm()
	sim.Advance((3 * time.Minute).Milliseconds()) // longer than every timeout and retry delay

	for _, user := range users {
		if got := slices.Sorted(slices.Values(n.timeline(user))); !slices.Equal(got, want[user]) {
			t.Errorf("the timeline of %s has %q, want %q", user, got, want[user])
		}
	}
	if got := r.delivered(); got != posts {
		t.Errorf("the webhook got %d of %d posts", got, posts)
	}
}

// TestRerunOfFollows checks that a user's latest Follow or Unfollow stays in effect, even if the records are processed
// twice.
func TestRerunOfFollows(t *testing.T) {
	_, err := ExploreFaults(t.Context(), "rerun", 1, func(ctx context.Context, r *FaultRun) error {
		c := Client{r.NewCluster()}
		err := errors.Join(
			c.Cluster.Launch(ctx, Social, Launch{Tasks: 2, Threads: 2}),
			c.SignUp(ctx, SignUp{Name: "alice", Key: "first"}),
			c.Follow(ctx, Follow{"bob", "alice"}),
			c.Follow(ctx, Follow{"carol", "alice"}),
			c.Unfollow(ctx, Unfollow{"bob", "alice"}),
			r.Settle(),
		)
		for _, follower := range []string{"bob", "carol"} {
			want := follower == "carol"
			got, readErr := c.Follows(ctx, Follow{follower, "alice"})
			if err = errors.Join(err, readErr); got != want {
				err = errors.Join(err, fmt.Errorf("%s follows alice: got %v, want %v", follower, got, want))
			}
		}
		return err
	})
	if err != nil {
		t.Error(err)
	}
}
