package bench

import (
	"cmp"
	"context"
	"os/exec"
	"strconv"
	"syscall"

	"github.com/gomodule/redigo/redis"
)

// redisServer is a Redis of its own with the to-do application as one Lua script. With a directory, it syncs its log
// before it answers; without one, it stores nothing.
type redisServer struct {
	bin    string
	addr   string
	server *child
}

// redisCommand is a command: KEYS are the list, its items and its events, ARGV are the kind, the
// item, the title and the payload. An item is "0" or "1", for done, and the title.
var redisCommand = redis.NewScript(3, `
local version = redis.call('HINCRBY', KEYS[1], 'version', 1)
if ARGV[1] == '0' then
	redis.call('HSET', KEYS[2], ARGV[2], '0' .. ARGV[3])
else
	local item = redis.call('HGET', KEYS[2], ARGV[2])
	if item and ARGV[1] == '1' then
		local done = item:byte(1) == 48 and '1' or '0'
		redis.call('HSET', KEYS[2], ARGV[2], done .. item:sub(2))
	elseif item then
		redis.call('HSET', KEYS[2], ARGV[2], item:sub(1, 1) .. ARGV[3])
	end
end
redis.call('XADD', KEYS[3], '*', 'version', version, 'kind', ARGV[1], 'item', ARGV[2], 'payload', ARGV[4])
return version`)

// findRedis finds redis-server in the PATH; nil when it is not there.
func findRedis() *redisServer {
	if bin, err := exec.LookPath("redis-server"); err == nil {
		return &redisServer{bin: bin}
	}
	return nil
}

// command prepares the server to listen on a port.
func (r *redisServer) command(dir string, port int) (cmd *exec.Cmd, err error) {
	cmd = exec.Command(r.bin, "--port", strconv.Itoa(port), "--bind", "127.0.0.1", "--save", "", "--daemonize", "no",
		"--loglevel", "warning")
	if dir != "" {
		cmd.Args = append(cmd.Args, "--dir", dir, "--appendonly", "yes", "--appendfsync", "always",
			"--auto-aof-rewrite-percentage", "0")
	} else {
		// Redis would load a dump.rdb that it finds in the working directory.
		cmd.Args = append(cmd.Args, "--dbfilename", "ramaworkshop-bench-none.rdb")
	}
	cmd.SysProcAttr, err = childAttr(dir, "", syscall.SIGTERM)
	return cmd, err
}

func (r *redisServer) start(ctx context.Context, dir string) (err error) {
	r.server, err = startServer(func(port int) (*exec.Cmd, error) {
		r.addr = "127.0.0.1:" + strconv.Itoa(port)
		return r.command(dir, port)
	})
	if err != nil {
		return err
	}
	return r.server.ready(ctx, func() error {
		c, err := r.dial(ctx)
		if err != nil {
			return err
		}
		defer c.Close()
		return redisCommand.Load(c)
	})
}

// dial opens a connection. Do not measure with DoContext or ReceiveContext, which start a goroutine for each command.
func (r *redisServer) dial(ctx context.Context) (redis.Conn, error) {
	return redis.DialContext(ctx, "tcp", r.addr, redis.DialReadTimeout(pollLimit))
}

func (r *redisServer) connect(ctx context.Context) (todoConn, error) {
	c, err := r.dial(ctx)
	if err != nil {
		return nil, err
	}
	return &redisConn{c: c}, nil
}

func (r *redisServer) stop() error { return r.server.stop(syscall.SIGTERM) }

// redisConn pipelines commands: send buffers them, and wait writes the buffer when all earlier commands are answered.
type redisConn struct {
	c                redis.Conn
	unsent, inFlight int
}

func (c *redisConn) send(_ context.Context, x command) error {
	c.unsent++
	list := strconv.FormatInt(x.list, 10)
	return redisCommand.SendHash(c.c, "list:"+list, "items:"+list, "events:"+list,
		int(x.kind), x.item, x.title, x.payload)
}

func (c *redisConn) wait(ctx context.Context) error {
	if c.inFlight == 0 {
		if err := cmp.Or(ctx.Err(), c.c.Flush()); err != nil {
			return err
		}
		c.inFlight, c.unsent = c.unsent, 0
	}
	c.inFlight--
	_, err := c.c.Receive()
	return err
}

func (c *redisConn) close() { c.c.Close() }
