package clustertest_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"sync/atomic"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/backup"
	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/link"
	"github.com/ramaworkshop/ramaworkshop/engine"
	"github.com/ramaworkshop/ramaworkshop/engine/task"
	"github.com/ramaworkshop/ramaworkshop/internal/clustertest"
	"github.com/ramaworkshop/ramaworkshop/internal/ramabridge"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/aggs"
)

func emptyCluster(t *testing.T, workers int) *clustertest.Cluster {
	c, err := clustertest.New(t.TempDir(), workers, func(string) {})
	must(t, err)
	t.Cleanup(func() { must(t, c.Close()) })
	return c
}

// The test bank has 7 accounts and 4 tellers (goroutines that append transfers). Each transfer is just an integer, from
// which the payer, the payee and the amount are computed.
const accounts, tellers = 7, 4

func payer(n int64) string { return fmt.Sprint("account ", n%accounts) }
func payee(n int64) string { return fmt.Sprint("account ", n/accounts%accounts) }

// transfersModule returns a module that moves money between accounts on different tasks. Its depot spreads each
// teller's transfers evenly over the partitions.
func transfersModule(t *testing.T) *engine.Module {
	m, err := ramabridge.Module(Module("Transfers", func(setup *Setup, topologies *Topologies) {
		setup.DeclareDepot("*transfers", PartitionBy(func(v any, n int) int { return int(v.(int64)/tellers) % n }))
		mb := topologies.Microbatch("book")
		mb.DeclarePState("$$balances", MapSchema(String, Long))
		mb.Source("*transfers", "%batch",
			Invoke("%batch").Out("*n"),
			Call(payer, "*n").Out("*payer"),
			Call(payee, "*n").Out("*payee"),
			Call(func(n int64) int64 { return -n }, "*n").Out("*debit"),
			HashPartition("*payer"),
			Compound("$$balances", M{"*payer": aggs.Sum("*debit")}),
			HashPartition("*payee"),
			Compound("$$balances", M{"*payee": aggs.Sum("*n")}),
		)
	}))
	must(t, err)
	return m
}

func transfer(c *clustertest.Cluster, n int64) error {
	p, err := c.Append("Transfers", "*transfers", n, task.AppendAck)
	if err == nil {
		_, err = p.Wait(context.Background())
	}
	return err
}

// checkTransfers checks that a restored backup is consistent: each teller's transfers have no gaps, and the balances
// match the transfers.
//
// Teller i must have at least acked[i] transfers, the number acknowledged before the backup.
func checkTransfers(t *testing.T, c *clustertest.Cluster, acked [tellers]int64) {
	t.Helper()
	var count, last [tellers]int64
	want, total := map[string]int64{}, int64(0)
	for partition := range 4 {
		offsets, err := c.PartitionInfo(t.Context(), "Transfers", "*transfers", partition)
		must(t, err)
		records, err := c.Read(t.Context(), "Transfers", "*transfers", partition, 0, offsets.End)
		must(t, err)
		for _, r := range records {
			n := r.(int64)
			count[n%tellers]++
			last[n%tellers] = max(last[n%tellers], n/tellers+1)
			want[payer(n)] -= n
			want[payee(n)] += n
			total++
		}
	}
	for i := range tellers {
		if count[i] != last[i] || count[i] < acked[i] {
			t.Fatalf("teller %d: the backup has %d of its first %d transfers, and %d were acknowledged before the backup",
				i, count[i], last[i], acked[i])
		}
	}
	must(t, c.WaitForMicrobatch(t.Context(), "Transfers", "book", total))
	for account, balance := range want {
		got, err := lookUp(t.Context(), c, "Transfers", "$$balances", account)
		if must(t, err); got != balance {
			t.Errorf("%s has %d, want %d", account, got, balance)
		}
	}
}

func TestBackupUnderLoad(t *testing.T) {
	for _, factor := range []int{1, 3} {
		t.Run(fmt.Sprint("factor ", factor), func(t *testing.T) {
			t.Parallel()
			c := emptyCluster(t, 2)
			c.Replication = factor
			must(t, c.Launch(t.Context(), transfersModule(t), engine.Launch{Tasks: 4, Threads: 4}))
			var acked [tellers]atomic.Int64
			var stop atomic.Bool
			var running sync.WaitGroup
			end := func() { stop.Store(true); running.Wait() }
			defer end()
			for i := range int64(tellers) {
				running.Go(func() {
					for ; !stop.Load(); acked[i].Add(1) {
						if err := transfer(c, acked[i].Load()*tellers+i); err != nil {
							t.Errorf("transfer: %v", err)
							return
						}
					}
				})
			}
			// Take several backups while the transfers run, each in its own directory. Then stop the transfers and
			// restore every backup.
			dirs, before := []*backup.Dir{}, [][tellers]int64{}
			for round := range suite.Size(2, 12) {
				from := acked[0].Load()
				suite.Eventually(t, "transfers are acknowledged", func() bool { return acked[0].Load() > from+10 })
				dirs = append(dirs, backup.At(t.TempDir(), "Transfers"))
				var failed *clustertest.Replica
				if factor > 1 && round%4 == 3 {
					suite.Eventually(t, "a replica leads", func() bool {
						failed = c.Leader("Transfers", 0)
						return failed != nil
					})
					must(t, failed.Kill())
				}
				before = append(before, [tellers]int64{acked[0].Load(), acked[1].Load(), acked[2].Load(), acked[3].Load()})
				_, err := c.Backup(t.Context(), "Transfers", dirs[round])
				if must(t, err); failed != nil {
					must(t, failed.Start(t.Context()))
				}
			}
			end()
			for round, d := range dirs {
				restored := emptyCluster(t, 3)
				must(t, restored.Restore(t.Context(), transfersModule(t), d, 3-round%3))
				checkTransfers(t, restored, before[round])
				must(t, restored.Close())
			}
		})
	}
}

// TestBackupRepairsDamage damages one chunk of a backup. Restoring that backup must fail on every worker. The next
// backup must repair the chunk.
func TestBackupRepairsDamage(t *testing.T) {
	t.Parallel()
	root := t.TempDir()
	c, d := emptyCluster(t, 2), backup.At(root, "Transfers")
	must(t, c.Launch(t.Context(), transfersModule(t), engine.Launch{Tasks: 4, Threads: 2}))
	for n := range int64(4 * tellers) {
		must(t, transfer(c, n))
	}
	must(t, c.WaitForMicrobatch(t.Context(), "Transfers", "book", 4*tellers))
	must(t, c.PauseMicrobatch(t.Context(), "Transfers", "book", true))
	suite.Eventually(t, "a backup of unchanged data transfers nothing", func() bool {
		s, err := c.Backup(t.Context(), "Transfers", d)
		must(t, err)
		return s.NewBytes == 0 && s.Bytes > 0
	})
	m, err := d.Manifest("")
	must(t, err)
	files, _ := filepath.Glob(filepath.Join(root, "*", "chunks", "*", m.Chunks[3][0].String()))
	must(t, os.Truncate(files[0], 20))

	restored := emptyCluster(t, 2)
	err = restored.Restore(t.Context(), transfersModule(t), d, 2)
	if !errors.Is(err, backup.ErrDamaged) || strings.Count(err.Error(), "restore command disconnected") != 2 {
		t.Fatalf("restore of a damaged backup: %v", err)
	}
	s, err := c.Backup(t.Context(), "Transfers", d)
	if must(t, err); s.NewChunks == 0 {
		t.Errorf("the damaged chunk was not transferred: %+v", s)
	}
	must(t, d.Verify(t.Context(), m))
	must(t, restored.Restore(t.Context(), transfersModule(t), d, 2))
	checkTransfers(t, restored, [tellers]int64{4, 4, 4, 4})
}

func TestBackupOfLargestRecord(t *testing.T) {
	suite.OnlyLong(t)
	m, err := ramabridge.Module(Module("Files", func(setup *Setup, _ *Topologies) {
		setup.DeclareDepot("*files", Random)
	}))
	must(t, err)
	c, d := emptyCluster(t, 1), backup.At(t.TempDir(), "Files")
	must(t, c.Launch(t.Context(), m, engine.Launch{Tasks: 1, Threads: 1}))
	record := make([]byte, 128<<20-100)
	_, _ = rand.NewChaCha8([32]byte{}).Read(record) // random data does not compress
	p, err := c.Append("Files", "*files", record, task.AppendAck)
	must(t, err)
	_, err = p.Wait(t.Context())
	must(t, err)
	_, err = c.Backup(t.Context(), "Files", d)
	must(t, errors.Join(err, c.Close()))
	restored := emptyCluster(t, 1)
	must(t, restored.Restore(t.Context(), m, d, 1))
	got, err := restored.Read(t.Context(), "Files", "*files", 0, 0, 1)
	if must(t, err); !bytes.Equal(got[0].([]byte), record) {
		t.Error("the record has changed")
	}
}

// replyChan is a link.Handler that forwards the received messages to a channel.
type replyChan chan string

func (r replyChan) Gone(*link.Link, error) {}
func (r replyChan) Receive(_ *link.Link, messages [][]byte) {
	for _, m := range messages {
		r <- string(m)
	}
}

// TestStalledBackup checks that a stalled backup cannot block appends forever. The backup client asks the worker to
// pause writes for a snapshot, and then does nothing. The worker must resume writes after a timeout, and must fail the
// backup.
func TestStalledBackup(t *testing.T) {
	t.Parallel()
	c := emptyCluster(t, 1)
	must(t, c.Launch(t.Context(), transfersModule(t), engine.Launch{Tasks: 1, Threads: 1}))
	place, err := c.Workers().Place(t.Context(), "Transfers", 0)
	must(t, err)
	got := make(replyChan, 4)
	l := c.Workers().DialWorker(place, 0, client.Greeting{Module: "Transfers", Backup: true}, got)
	defer l.Close()
	<-got
	must(t, l.Send([]byte{byte(backup.Freeze)}))
	if reply := <-got; reply != string(backup.Frozen) {
		t.Fatalf("reply to Freeze: %q", reply)
	}
	must(t, transfer(c, 0))
	must(t, l.Send([]byte{byte(backup.Resume)}))
	if reply := <-got; !strings.Contains(reply, "did not all pause") {
		t.Errorf("reply to Resume after a write: %q", reply)
	}
}

// TestRestoreFormat1 checks that backups in format 1 can still be restored. Never change the files in testdata/format1:
// every release must be able to read them.
func TestRestoreFormat1(t *testing.T) {
	t.Parallel()
	d := backup.At("../../cluster/backup/testdata/format1", "Words")
	b, err := d.Manifest("")
	must(t, err)
	must(t, d.Verify(t.Context(), b))
	source, err := bundle.Unpack(b.Source)
	must(t, err)
	m, err := source.Load("", os.Stderr)
	must(t, err)
	c := emptyCluster(t, 2)
	must(t, c.Restore(t.Context(), m, d, 2))
	p, err := c.Append("Words", "*words", "hello", task.FullAck)
	must(t, err)
	_, err = p.Wait(t.Context())
	must(t, err)
	must(t, c.WaitForMicrobatch(t.Context(), "Words", "total", 4))
	for _, pstate := range []string{"$$counts", "$$totals"} {
		for word, want := range map[string]int64{"hello": 3, "world": 1} {
			got, err := lookUp(t.Context(), c, "Words", pstate, word)
			if must(t, err); got != want {
				t.Errorf("%s has %d for %q, want %d", pstate, got, word, want)
			}
		}
	}
}
