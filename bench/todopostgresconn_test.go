//go:build medium

package bench

import (
	"context"
	"errors"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5/pgproto3"
)

// checkPostgresClient tests the client against a running server. TestTodoSystems calls it, because that test has
// already started a server.
func checkPostgresClient(t *testing.T, p *postgres) {
	ctx := t.Context()
	conn, err := p.connect(ctx)
	if err != nil {
		t.Fatal(err)
	}
	defer conn.close()

	// The second command repeats a primary key. Its failure must not affect the commands around it.
	items := []int64{-1, -1, -2}
	for _, item := range items {
		if err := conn.send(ctx, command{addItem, 7, item, "milk", []byte{0}}); err != nil {
			t.Fatal(err)
		}
	}
	for i := range items {
		if err := conn.wait(ctx); (err != nil) != (i == 1) || err != nil && !strings.Contains(err.Error(), "23505") {
			t.Errorf("command %d returned %v; only command 1 must fail, with SQLSTATE 23505", i, err)
		}
	}
	got, err := p.query(ctx, "select list || ' ' || id || ' ' || title from items where id < 0 order by id")
	if want := []string{"7 -2 milk", "7 -1 milk"}; err != nil || !slices.Equal(got, want) {
		t.Errorf("the items are %q, %v; want %q", got, err, want)
	}

	canceled, cancel := context.WithCancel(ctx)
	cancel()
	_, err = conn.(*postgresConn).request(canceled, &pgproto3.Query{String: "select pg_sleep(3600)"})
	if !errors.Is(err, context.Canceled) {
		t.Errorf("a canceled query returned %v", err)
	}
}
