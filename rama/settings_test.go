package rama_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/url"
	"strings"
	"testing"

	. "github.com/ramaworkshop/ramaworkshop/rama"
)

var configured = Module("Configured", func(setup *Setup, topologies *Topologies) {
	region, host, token := setup.Setting("region", "eu"), setup.RequiredSetting("host"), setup.Secret("TEST_TOKEN")
	setup.DeclareDepot("*in", Random)
	call := func(_ context.Context, mode string) (string, error) {
		if mode == "fail" {
			return "", &url.Error{Op: "Post", URL: host + "?key=" + url.QueryEscape(token.Reveal()), Err: errors.New("refused")}
		}
		encoded, err := json.Marshal(token)
		return fmt.Sprintf("%s %s %d %#v %s", region, host, len(token.Reveal()), token, encoded), err
	}
	topologies.Stream("s").SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*mode",
		Async(call, "*mode").Out("*v"), AckReturn("*v"))
})

func TestSettingsAndSecrets(t *testing.T) {
	c, ctx := NewCluster(), t.Context()
	defer c.Close()
	err := c.Launch(ctx, configured, Launch{Tasks: 1})
	for _, want := range []string{"settings_test.go", "--set host=VALUE", "RAMAWORKSHOP_SECRET_TEST_TOKEN"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("launch without settings: %v, want %q", err, want)
		}
	}
	m := configured.WithSettings(map[string]string{"host": "h"})
	if err := c.Launch(ctx, m.WithSecrets(map[string]string{"TEST_TOKEN": "hunter 2&3"}), Launch{Tasks: 1}); err != nil {
		t.Fatal(err)
	}
	in := c.Depot("Configured", "*in")
	if acks, err := in.Append(ctx, "ok"); acks["s"] != `eu h 10 [secret TEST_TOKEN] "[secret TEST_TOKEN]"` {
		t.Errorf("got %v, %v", acks, err)
	}
	if _, err := in.Append(ctx, "fail"); err == nil || !strings.Contains(err.Error(), `"h?key=[secret TEST_TOKEN]"`) {
		t.Errorf("the failure is not redacted: %v", err)
	}
	t.Setenv("RAMAWORKSHOP_SECRET_TEST_TOKEN", "from-the-environment")
	if err := c.Update(ctx, m.WithSettings(map[string]string{"region": "us"})); err != nil {
		t.Fatal(err)
	}
	if acks, err := in.Append(ctx, "ok"); !strings.HasPrefix(fmt.Sprint(acks["s"]), "us h 20 ") {
		t.Errorf("after the update: got %v, %v", acks, err)
	}
}

func TestAsyncTimeoutOption(t *testing.T) {
	hang := Async(func(ctx context.Context) (any, error) { <-ctx.Done(); return nil, ctx.Err() }).Out("*v")
	c, ctx := NewCluster(), t.Context()
	defer c.Close()
	err := c.Launch(ctx, Module("M", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*in", Random)
		setup.SetOption("s", "topology.stream.async.timeout.seconds", 0.01)
		setup.SetOption("", "topology.query.async.timeout.seconds", 0.02)
		topologies.Stream("s").SourceWith(SourceOptions{Depot: "*in", Retry: NoRetry}, "*r", hang)
		topologies.Query("q", In("*a"), "*v", hang, OriginPartition())
	}), Launch{Tasks: 1})
	if err != nil {
		t.Fatal(err)
	}
	_, err = c.Depot("M", "*in").Append(ctx, 1)
	if err == nil || !strings.Contains(err.Error(), "after 10ms (option topology.stream.async.timeout.seconds)") {
		t.Errorf("append: %v", err)
	}
	_, err = c.Query("M", "q").Invoke(ctx, 1)
	if err == nil || !strings.Contains(err.Error(), "after 20ms (option topology.query.async.timeout.seconds)") {
		t.Errorf("query: %v", err)
	}
}
