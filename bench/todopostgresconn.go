package bench

import (
	"cmp"
	"context"
	"encoding/binary"
	"fmt"
	"net"

	"github.com/jackc/pgx/v5/pgproto3"
)

// postgresConn is a minimal client for the benchmark's own PostgreSQL server, without passwords or TLS. It uses pgx's
// low-level protocol package, because the full client (pgconn) is slow to compile.
type postgresConn struct {
	socket net.Conn
	front  *pgproto3.Frontend
}

// open connects to the PostgreSQL server and starts a session.
func (p *postgres) open(ctx context.Context) (*postgresConn, error) {
	socket, err := new(net.Dialer).DialContext(ctx, "tcp", fmt.Sprint("127.0.0.1:", p.port))
	if err != nil {
		return nil, err
	}
	c := &postgresConn{socket, pgproto3.NewFrontend(socket, socket)}
	_, err = c.request(ctx, &pgproto3.StartupMessage{
		ProtocolVersion: pgproto3.ProtocolVersionNumber, Parameters: map[string]string{"user": "postgres"},
	})
	if err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// query runs SQL in a new session, and returns the first column of the result.
func (p *postgres) query(ctx context.Context, sql string) (column []string, err error) {
	c, err := p.open(ctx)
	if err != nil {
		return nil, err
	}
	defer c.close()
	return c.request(ctx, &pgproto3.Query{String: sql})
}

// connect opens a session, and prepares a statement that calls the stored function "command".
func (p *postgres) connect(ctx context.Context) (todoConn, error) {
	return p.prepare(ctx, map[string]string{"command": "($1, $2, $3, $4, $5)"})
}

// prepare opens a session with a prepared statement for each of the given stored functions. paramsByFunc maps a
// function's name to its parameter list, such as "($1, $2, $3)".
func (p *postgres) prepare(ctx context.Context, paramsByFunc map[string]string) (*postgresConn, error) {
	c, err := p.open(ctx)
	if err != nil {
		return nil, err
	}
	for name, parameters := range paramsByFunc {
		c.front.SendParse(&pgproto3.Parse{Name: name, Query: "select " + name + parameters})
	}
	if _, err := c.request(ctx, &pgproto3.Sync{}); err != nil {
		c.close()
		return nil, err
	}
	return c, nil
}

// request sends a message, and returns the first column of the response. Canceling ctx closes the connection.
func (c *postgresConn) request(ctx context.Context, m pgproto3.FrontendMessage) (column []string, err error) {
	defer context.AfterFunc(ctx, func() { c.socket.Close() })()
	c.front.Send(m)
	if err = c.front.Flush(); err == nil {
		err = c.receive(func(first []byte) { column = append(column, string(first)) })
	}
	if err != nil {
		return nil, cmp.Or(ctx.Err(), err)
	}
	return column, nil
}

// receive reads one response, and passes the first column of each row to the callback.
func (c *postgresConn) receive(row func(first []byte)) error {
	var serverErr error
	for {
		m, err := c.front.Receive()
		if err != nil {
			return cmp.Or(serverErr, err) // prefer the server's error, which may explain the disconnect
		}
		switch m := m.(type) {
		case *pgproto3.DataRow:
			row(m.Values[0])
		case *pgproto3.ErrorResponse:
			serverErr = fmt.Errorf("PostgreSQL: %s (SQLSTATE %s)", m.Message, m.Code)
		case *pgproto3.ReadyForQuery:
			return serverErr
		}
	}
}

var binaryFormat = []int16{1}

// send sends a command followed by a Sync message. The Sync makes each command a separate transaction, even when
// commands are pipelined.
func (c *postgresConn) send(_ context.Context, x command) error {
	long := func(n int64) []byte { return binary.BigEndian.AppendUint64(nil, uint64(n)) }
	c.front.SendBind(&pgproto3.Bind{
		PreparedStatement: "command", ParameterFormatCodes: binaryFormat, ResultFormatCodes: binaryFormat,
		Parameters: [][]byte{
			binary.BigEndian.AppendUint16(nil, uint16(x.kind)), long(x.list), long(x.item), []byte(x.title), x.payload,
		},
	})
	c.front.SendExecute(&pgproto3.Execute{})
	c.front.SendSync(&pgproto3.Sync{})
	return c.front.Flush()
}

func (c *postgresConn) wait(context.Context) error {
	rows := 0
	if err := c.receive(func([]byte) { rows++ }); err != nil || rows == 1 {
		return err
	}
	return fmt.Errorf("a command returned %d rows, but must return 1", rows)
}

func (c *postgresConn) close() {
	c.front.Send(&pgproto3.Terminate{})
	// Ignore the error, because closing the socket ends the session anyway.
	_ = c.front.Flush()
	c.socket.Close()
}
