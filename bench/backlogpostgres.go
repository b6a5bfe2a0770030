package bench

import (
	"context"
	"errors"
	"fmt"
	"os"

	"github.com/jackc/pgx/v5/pgproto3"
)

// backlogTables is the counterpart of the module Backlog.
var backlogTables = fmt.Sprintf(`
create table counts (key text primary key, n bigint not null);
insert into counts values ('all', 0);
create function increment() returns void language plpgsql as $$
declare
	_end timestamptz := clock_timestamp() + interval '%d microseconds';
begin
	while clock_timestamp() < _end loop
	end loop;
	update counts set n = n + 1 where key = 'all';
end $$;
create function total() returns bigint language plpgsql stable as $$
begin
	return (select n from counts where key = 'all');
end $$;`, recordCost.Microseconds())

// backlogRound runs one round on a new database.
func (p *postgres) backlogRound(ctx context.Context, r *backlogRounds) (err error) {
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, p.stop(), os.RemoveAll(dir)) }()
	if err := p.startWith(ctx, dir, backlogTables); err != nil {
		return err
	}
	writer, err := p.prepare(ctx, map[string]string{"increment": "()"})
	if err != nil {
		return err
	}
	defer writer.close()
	reader, err := p.prepare(ctx, map[string]string{"total": "()"})
	if err != nil {
		return err
	}
	defer reader.close()
	return r.run(
		func() error { return writer.pipeline(ctx, "increment", r.records) },
		func() (int64, error) { return reader.call(ctx, "total") })
}

// pipeline queues calls of a prepared function, each in its own transaction, and waits until all have committed.
func (c *postgresConn) pipeline(ctx context.Context, function string, calls int) (err error) {
	defer context.AfterFunc(ctx, func() { c.socket.Close() })()
	for range calls {
		c.front.SendBind(&pgproto3.Bind{PreparedStatement: function})
		c.front.SendExecute(&pgproto3.Execute{})
		c.front.SendSync(&pgproto3.Sync{})
	}
	// Receive while sending, because the server stops reading when unread responses fill the socket's buffers.
	flushed := make(chan error)
	go func() { flushed <- c.front.Flush() }()
	for range calls {
		if err = c.wait(ctx); err != nil {
			c.socket.Close() // unblocks Flush
			break
		}
	}
	return errors.Join(err, <-flushed)
}
