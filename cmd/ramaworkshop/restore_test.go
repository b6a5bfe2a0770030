//go:build unix

package main

import (
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	"github.com/ramaworkshop/ramaworkshop/rama"
)

// startEmptyCluster starts a cluster of one node or of three nodes, without modules.
func startEmptyCluster(t *testing.T, nodes int) *replicatedTally {
	suite.OnlyLong(t)
	c := &replicatedTally{T: t, data: t.TempDir(), nodes: map[string]*nodeProcess{}}
	c.source = c.writeFile("tally.go", tallySource)
	if nodes == 1 {
		c.startSingleNode()
		return c
	}
	for _, name := range []string{"a", "b", "c"} {
		c.start(name)
	}
	return c
}

func (c *replicatedTally) startSingleNode() {
	c.nodes["a"] = startNode(c.T, "a", "--data", filepath.Join(c.data, "a"))
}

func (c *replicatedTally) writeFile(name, content string) string {
	name = filepath.Join(c.data, name)
	c.must(os.WriteFile(name, []byte(content), 0o644))
	return name
}

func (c *replicatedTally) backUp(module, dir string) (s backup.Summary) {
	c.Helper()
	out, err := c.try("backup", module, "--to", dir, "--json")
	if err != nil || json.Unmarshal([]byte(out[max(0, strings.Index(out, "{")):]), &s) != nil {
		c.Fatalf("backup: %v: %s", err, out)
	}
	return s
}

func (c *replicatedTally) expectFailure(want string, args ...string) {
	c.Helper()
	if out, err := c.try(args...); err == nil || !strings.Contains(out, want) {
		c.Fatalf("%v: %v: %s\nwant a failure with: %s", args, err, out, want)
	}
}

func (c *replicatedTally) module(name string) (m *meta.Module) {
	c.pollNode("the state is available", func(n *api.Client) bool {
		seen, err := n.State(c.Context(), api.StateQuery{Fresh: true})
		if err == nil {
			m = seen.State.Modules[name]
		}
		return err == nil
	})
	return m
}

// awaitTally waits until the module Tally has processed every stored record, and returns the number of records.
func (c *replicatedTally) awaitTally() (stored int64) {
	c.Helper()
	cluster, err := rama.OpenCluster(c.Context(), c.anyNode().address)
	c.must(err)
	defer cluster.Close()
	for p := range 4 {
		info, err := cluster.Depot("Tally", "*words").PartitionInfo(c.Context(), p)
		c.must(err)
		stored += int64(info.End)
	}
	suite.Eventually(c, "each stored record is processed", func() bool {
		total, err := cluster.Query("Tally", "total").Invoke(c.Context())
		return err == nil && total == stored
	})
	return stored
}

func (c *replicatedTally) checkTally(want int64) {
	c.Helper()
	if got := c.awaitTally(); got != want {
		c.Fatalf("Tally has %d records, want %d", got, want)
	}
}

// appendLongWords appends distinct words of 8 kB. A thousand of them fill dozens of chunks of a backup.
func (c *replicatedTally) appendLongWords(cluster *rama.Cluster, n int) {
	random, word := rand.NewChaCha8([32]byte{}), make([]byte, 4000)
	for range n {
		_, _ = random.Read(word)
		_, err := cluster.Depot("Tally", "*words").Append(c.Context(), fmt.Sprintf("%x", word))
		c.must(err)
		c.acked.Add(1)
	}
}

func TestRestoreUnreplicated(t *testing.T) {
	old, dir := startEmptyCluster(t, 1), t.TempDir()
	old.run("is running", "deploy", "--action", "launch", "--source", old.source, "--threads", "2", "--workers", "2")
	old.run("", "set-option", "Tally", "topology.stream.timeout.seconds", "77")
	cluster, err := rama.OpenCluster(t.Context(), old.anyNode().address)
	old.must(err)
	defer cluster.Close()
	const records = 1000
	old.appendLongWords(cluster, records)
	first := old.backUp("Tally", dir)
	old.run("processed", "append", "Tally", "*words", `"one more"`)
	second := old.backUp("Tally", dir)
	if first.NewBytes != first.Bytes || second.NewBytes == 0 || second.NewBytes > first.Bytes/3 {
		t.Errorf("the first backup: %+v\nthe second backup: %+v", first, second)
	}
	old.expectFailure("already exists", "restore", "Tally", "--from", dir)
	old.signal("a", syscall.SIGTERM)

	// Restoring a damaged backup must fail. The CLI must reject the backup before launching the module, whereas the Go
	// API (Restore) must fail during the launch.
	c, damaged := startEmptyCluster(t, 1), filepath.Join(t.TempDir(), "copy")
	c.must(os.CopyFS(damaged, os.DirFS(dir)))
	d := backup.At(damaged, "Tally")
	b, err := d.Manifest("")
	c.must(err)
	files, _ := filepath.Glob(filepath.Join(damaged, "*", "chunks", "*", b.Chunks[3][1].String()))
	c.must(os.Truncate(files[0], 100))
	if c.expectFailure("is truncated or altered", "restore", "Tally", "--from", damaged); c.module("Tally") != nil {
		t.Fatal("a damaged backup was launched")
	}
	opened, err := client.Open(t.Context(), c.anyNode().address, nil)
	c.must(err)
	defer opened.Close()
	_, err = (&deploy.Cluster{Opened: opened}).Restore(t.Context(), d, b, deploy.Launched{}, deploy.Code{})
	if !errors.Is(err, backup.ErrDamaged) {
		t.Fatalf("an interrupted restore: %v", err)
	}
	suite.Eventually(t, "the launch fails", func() bool { return c.module("Tally").State == meta.Failed })

	c.run("2 threads, 2 workers", "restore", "Tally", "--from", dir)
	c.checkTally(records + 1)
	if options := c.module("Tally").Options; len(options) != 1 || !strings.HasPrefix(string(options[0].Value), "77") {
		t.Errorf("the restored options: %+v", options)
	}
	for i, step := range [][]string{
		{"scale", "--module", "Tally", "--workers", "1"}, {"deploy", "--action", "update", "--source", c.source}, nil,
	} {
		c.run("processed", "append", "Tally", "*words", fmt.Sprintf(`"step %d"`, i))
		c.signal("a", syscall.SIGKILL)
		c.startSingleNode()
		if c.checkTally(records + 2 + int64(i)); step != nil {
			c.run("is running", step...)
		}
	}
	c.run("Destroyed", "destroy", "Tally")
	c.run("1 thread, 1 worker", "restore", "Tally", "--from", dir, "--id", first.ID, "--threads", "1")
	c.checkTally(records)
	c.run("is running", "restore", "Words", "--from", "../../cluster/backup/testdata/format1")
	c.run("2", "select", "Words", "$$counts", `Key("hello")`)
}

func TestRestoreReplicated(t *testing.T) {
	old, dir := newReplicatedTally(t), t.TempDir()
	before := old.acked.Load()
	old.backUp("Tally", dir)
	manifest, err := backup.At(dir, "Tally").Manifest("")
	old.must(err)
	if got := strings.Join(manifest.Nodes, " "); got != "a b c" {
		t.Errorf("the backup lists the nodes %q, want those of all replicas", got)
	}
	old.verify()
	// Check that backups stay incremental across a failover. The new leader changes only the epoch of each depot
	// partition, which is in one chunk of each task.
	old.appendLongWords(old.client, 1000)
	suite.Eventually(t, "a backup of unchanged data transfers nothing", func() bool {
		return old.backUp("Tally", dir).NewBytes == 0
	})
	old.signal(old.await("all replicas run", isHealthy).Workers[0].Node, syscall.SIGKILL)
	if s := old.backUp("Tally", dir); s.NewBytes > s.Bytes/3 {
		t.Errorf("the backup after a failover: %+v", s)
	}
	for name := range old.nodes {
		old.signal(name, syscall.SIGKILL)
	}

	c := startEmptyCluster(t, 3)
	ids, err := backup.At(dir, "Tally").IDs()
	c.must(err)
	suite.Eventually(t, "the restore succeeds", func() bool {
		out, err := c.try("restore", "Tally", "--from", dir, "--id", ids[0])
		// Retry after an error about the leader, because an election can interrupt a restore on a busy machine.
		if err != nil && !strings.Contains(out, "leader") || err == nil && !strings.Contains(out, "3 replicas each") {
			t.Fatalf("restore: %v: %s", err, out)
		}
		return err == nil
	})
	restored := c.awaitTally()
	if restored < before || restored > old.acked.Load() {
		t.Fatalf("%d records were restored, want %d to %d", restored, before, old.acked.Load())
	}
	c.run("processed", "append", "Tally", "*words", `"after the restore"`)
	leader := c.await("all replicas run", isHealthy).Workers[0].Node
	c.signal(leader, syscall.SIGKILL)
	c.checkTally(restored + 1)
	c.start(leader)
	c.await("all replicas run", isHealthy)
	c.run("is running", "deploy", "--action", "update", "--source", c.source)
	c.checkTally(restored + 1)

	c.run("Destroyed", "destroy", "Tally")
	c.run("2 workers.", "restore", "Tally", "--from", dir, "--replication-factor", "1")
	c.checkTally(old.acked.Load())
}

// readerSource is a template for the source code of a module. The first %s is "Stream" or "Microbatch". The second is
// the code that binds *word.
const readerSource = `package reader

import (
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

var Reader = Module("Reader", func(setup *Setup, topologies *Topologies) {
	setup.MirrorDepot("*words", "Words", "*words")
	t := topologies.%s("read")
	t.DeclarePState("$$read", MapSchema(String, Long))
	t.Source("*words", %s, HashPartition("*word"), Compound("$$read", M{"*word": aggs.Count()}))
})
`

func TestRestoreMirrors(t *testing.T) {
	for kind, binds := range map[string]string{"Stream": `"*word"`, "Microbatch": `"%b", Invoke("%b").Out("*word")`} {
		t.Run(kind, func(t *testing.T) {
			c, dir := startEmptyCluster(t, 1), t.TempDir()
			launch := func(source string) {
				c.run("is running", "deploy", "--action", "launch", "--source", c.writeFile("module.go", source))
			}
			hello := func(count string) {
				c.run("processed", "append", "Words", "*words", `"hello"`)
				suite.Eventually(t, "Reader counts "+count, func() bool {
					out, _ := c.try("select", "Reader", "$$read", `Key("hello")`)
					return strings.TrimSpace(out) == count
				})
			}
			launch(words)
			launch(fmt.Sprintf(readerSource, kind, binds))
			tooOld := c.backUp("Words", dir)
			hello("1")
			// Repeat the backup until it shows that the module Reader has read one record. The first backup may not
			// show that yet: a stream topology stores its PState writes first, and saves its offset later.
			suite.Eventually(t, "the backup has the progress of Reader", func() bool {
				c.backUp("Reader", dir)
				b, err := backup.At(dir, "Reader").Manifest("")
				c.must(err)
				read := int64(0)
				for _, m := range b.Mirrors {
					read += m.Offset
				}
				return read == 1
			})
			c.backUp("Words", dir)
			c.run("Destroyed", "destroy", "Reader")
			c.run("Destroyed", "destroy", "Words")

			c.expectFailure("restore Words first", "restore", "Reader", "--from", dir)
			launch(words)
			c.expectFailure("the saved offsets do not apply", "restore", "Reader", "--from", dir)
			c.run("Destroyed", "destroy", "Words")
			c.run("is running", "restore", "Words", "--from", dir, "--id", tooOld.ID)
			c.expectFailure("up to offset 1, but that partition ends at offset 0", "restore", "Reader", "--from", dir)
			c.run("Destroyed", "destroy", "Words")
			c.run("is running", "restore", "Words", "--from", dir)
			c.run("is running", "restore", "Reader", "--from", dir)
			hello("2")
		})
	}
}
