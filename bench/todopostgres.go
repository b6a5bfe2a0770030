package bench

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
)

// postgres is a PostgreSQL server of its own with the to-do application as one stored function, which
// is one transaction; a commit waits for its fsync.
type postgres struct {
	bin    string // where its programs are
	port   int
	server *child
	// settings are added to the usual ones.
	settings []string
}

// todoTables are the tables and the function of the to-do application.
const todoTables = `
create table lists (id bigint primary key, version bigint not null) with (fillfactor = 50);
create table items (
	list bigint, id bigint, title text not null, done boolean not null, primary key (list, id)
) with (fillfactor = 80);
create table events (
	list bigint, version bigint, kind smallint not null, item bigint not null, payload bytea not null,
	primary key (list, version)
);
insert into lists select n, 0 from generate_series(0, 999) n;
create function command(_kind smallint, _list bigint, _item bigint, _title text, _payload bytea)
returns bigint language plpgsql as $$
declare
	_version bigint;
begin
	update lists set version = version + 1 where id = _list returning version into _version;
	case _kind
	when 0 then insert into items values (_list, _item, _title, false);
	when 1 then update items set done = not done where list = _list and id = _item;
	else update items set title = _title where list = _list and id = _item;
	end case;
	insert into events values (_list, _version, _kind, _item, _payload);
	return _version;
end $$;`

// findPostgres finds the programs, in the PATH or where Debian has them; nil when there are none.
func findPostgres() *postgres {
	for _, bin := range []string{"postgres", "/usr/lib/postgresql/*/bin/postgres"} {
		if path, err := exec.LookPath(bin); err == nil {
			if path, err = filepath.EvalSymlinks(path); err == nil {
				return &postgres{bin: filepath.Dir(path)}
			}
		}
		if found, _ := filepath.Glob(bin); len(found) > 0 {
			return &postgres{bin: filepath.Dir(found[len(found)-1])}
		}
	}
	return nil
}

func (p *postgres) start(ctx context.Context, dir string) error {
	return p.startWith(ctx, dir, todoTables)
}

// startWith creates a database in dir, starts its server, and runs sql.
func (p *postgres) startWith(ctx context.Context, dir, sql string) error {
	data := filepath.Join(dir, "data")
	err := p.run(ctx, dir, "initdb", "-D", data, "-A", "trust", "-U", "postgres", "--no-sync", "--locale=C", "-E", "UTF8")
	if err != nil {
		return err
	}
	if err := p.serve(dir, data); err != nil {
		return err
	}
	return p.server.ready(ctx, func() error {
		// This session must not wait for standbys: they are created afterwards.
		_, err := p.query(ctx, "set synchronous_commit = local;"+sql)
		return err
	})
}

// command prepares one of PostgreSQL's programs to run in dir.
func (p *postgres) command(dir, program string, args ...string) (cmd *exec.Cmd, err error) {
	cmd = exec.Command(filepath.Join(p.bin, program), args...)
	cmd.Dir = dir
	cmd.SysProcAttr, err = childAttr(dir, "postgres", syscall.SIGINT)
	return cmd, err
}

// run runs one of PostgreSQL's programs to completion.
func (p *postgres) run(ctx context.Context, dir, program string, args ...string) error {
	cmd, err := p.command(dir, program, args...)
	if err != nil {
		return err
	}
	var out bytes.Buffer
	cmd.Stdout, cmd.Stderr = &out, &out
	c, err := startChild(cmd)
	if err != nil {
		return err
	}
	select {
	case <-c.done:
	case <-ctx.Done():
		return errors.Join(ctx.Err(), c.stop(syscall.SIGINT))
	}
	if c.err != nil {
		return fmt.Errorf("%s: %w: %s", program, c.err, &out)
	}
	return nil
}

// serve starts the server on a data directory and a free port. It does not wait until the server is ready.
func (p *postgres) serve(dir, data string) (err error) {
	settings := append([]string{
		"listen_addresses=127.0.0.1", "fsync=on", "synchronous_commit=on", "max_connections=600",
		"shared_buffers=512MB", "max_wal_size=8GB", "checkpoint_timeout=30min", "log_min_messages=fatal",
	}, p.settings...)
	p.server, err = startServer(func(port int) (*exec.Cmd, error) {
		p.port = port
		args := []string{"-D", data, "-p", strconv.Itoa(port), "-k", dir}
		for _, set := range settings {
			args = append(args, "-c", set)
		}
		return p.command(dir, "postgres", args...)
	})
	return err
}

func (p *postgres) stop() error { return p.server.stop(syscall.SIGINT) }
