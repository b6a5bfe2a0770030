package bench

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"time"

	"github.com/ramaworkshop/ramaworkshop/cluster/client"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/engine/value"
)

// billingSource is the source code of a module that has one depot and no topologies.
const billingSource = `package billing

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Usage struct {
	ID, Account, Meter string
	Quantity, At       int64
}

var Billing = Module("Billing", func(setup *Setup, topologies *Topologies) {
	setup.DeclareTypes(Usage{})
	setup.DeclareDepot("*usage", HashBy("account"))
})
`

// importBenchmark compares the command "append --file" with PostgreSQL's COPY.
type importBenchmark struct{ records, rounds int }

var fullImport = importBenchmark{records: 1_000_000, rounds: 5}

const importPeer = "PostgreSQL's COPY of the same file into a jsonb column"

func (b importBenchmark) untyped(ctx context.Context) (Figure, error) {
	return b.measure(ctx, Figure{Name: "import", What: "Maps", Peer: importPeer}, false)
}

func (b importBenchmark) typed(ctx context.Context) (Figure, error) {
	return b.measure(ctx, Figure{Name: "import-typed", What: "structs", Peer: importPeer}, true)
}

func (b importBenchmark) measure(ctx context.Context, f Figure, typed bool) (_ Figure, err error) {
	f.Unit, f.AtLeast = "/s", 0.5
	f.What = fmt.Sprintf("records/s of %d JSON lines, imported as %s into a depot on disk", b.records, f.What)
	pg := findPostgres()
	if pg == nil {
		f.Skipped = "this benchmark needs PostgreSQL"
		return f, nil
	}
	dir, err := os.MkdirTemp("", "ramaworkshop-bench-")
	if err != nil {
		return f, err
	}
	defer func() { err = errors.Join(err, pg.stop(), os.RemoveAll(dir)) }()
	exe, err := executable(ctx, dir)
	if err != nil {
		return f, err
	}
	file := filepath.Join(dir, "usage.jsonl")
	// PostgreSQL's client may run as another user, who must be able to read the file whatever the umask is.
	if err := errors.Join(os.WriteFile(file, usageLines(b.records), 0o600), os.Chmod(file, 0o644)); err != nil {
		return f, err
	}
	if err := pg.startWith(ctx, dir, "create table usage (record jsonb)"); err != nil {
		return f, err
	}
	err = f.alternateRounds(1, b.rounds,
		func() (float64, error) { return b.appendFile(ctx, exe, file, typed) },
		func() (float64, error) { return b.copyFile(ctx, pg, file) })
	return f, err
}

// usageLines returns n events of a billing system as JSON Lines, always the same ones. A few of the 20,000 accounts
// have most of the events.
func usageLines(n int) (lines []byte) {
	rng := rand.New(rand.NewPCG(1, 1))
	accounts := rand.NewZipf(rng, 1.01, 1, 19_999)
	meters := []string{"api", "api", "api", "api", "api", "api", "gb", "gb", "email", "seats"}
	const line = `{"id": "evt_%016x", "account": "acct-%05d", "meter": %q, "quantity": %d, "at": %d}` + "\n"
	for i := range int64(n) {
		lines = fmt.Appendf(lines, line,
			rng.Uint64(), accounts.Uint64(), meters[rng.IntN(len(meters))], 1+rng.IntN(500), 1_793_491_200_000+5300*i)
	}
	return lines
}

// appendFile imports a file into a new cluster, checks the result, and returns the records per second. The cluster
// stops afterwards, so that its compactions do not slow down the baseline.
func (b importBenchmark) appendFile(ctx context.Context, exe, file string, typed bool) (rate float64, err error) {
	dir, c := filepath.Join(filepath.Dir(file), "cluster"), &nodeCluster{}
	defer func() { err = errors.Join(err, c.close(), os.RemoveAll(dir)) }()
	if err := c.start(ctx, dir, node.Config{}, 1); err != nil {
		return 0, err
	}
	if err := c.launch(ctx, billingSource, "Billing", deploy.Launched{Tasks: 4, Threads: 2, Workers: 1}); err != nil {
		return 0, err
	}
	cmd := clientCommand(ctx, exe, "append", "--cluster", c.nodes[0].Address(), "Billing", "*usage", "--file", file)
	if typed {
		cmd.Args = append(cmd.Args, "--type", "Usage")
	}
	start := time.Now()
	if out, err := cmd.CombinedOutput(); err != nil {
		return 0, fmt.Errorf("append: %w: %s", err, out)
	}
	rate = float64(b.records) / time.Since(start).Seconds()
	return rate, b.checkDepot(ctx, c.admin, typed)
}

// checkDepot checks the number of stored records, and the kind of each partition's first record.
func (b importBenchmark) checkDepot(ctx context.Context, c *client.Opened, typed bool) error {
	partitions, err := c.DepotInfo(ctx, "Billing", "*usage")
	if err != nil {
		return err
	}
	var stored int64
	for p := range partitions {
		offsets, err := c.PartitionInfo(ctx, "Billing", "*usage", p)
		if err != nil {
			return err
		}
		stored += offsets.End
		first, err := c.DepotPage(ctx, "Billing", "*usage", p, 0, min(1, offsets.End))
		if err != nil {
			return err
		}
		for _, r := range first.Records {
			if _, isStruct := r.Value.(*value.Record); isStruct != typed {
				return fmt.Errorf("the import stored a record of the wrong type: %s", value.Describe(r.Value))
			}
		}
	}
	if stored != int64(b.records) {
		return fmt.Errorf("the depot has %d records, but the file has %d", stored, b.records)
	}
	return nil
}

// copyFile loads a file with psql, checks the number of rows, and returns the records per second. It leaves the table
// empty, and no writes pending.
func (b importBenchmark) copyFile(ctx context.Context, pg *postgres, file string) (float64, error) {
	start := time.Now()
	err := pg.run(ctx, filepath.Dir(file), "psql", "--no-psqlrc", "--host=127.0.0.1", "--port="+strconv.Itoa(pg.port),
		"--username=postgres", "--dbname=postgres", `--command=\copy usage from `+filepath.Base(file))
	if err != nil {
		return 0, err
	}
	rate := float64(b.records) / time.Since(start).Seconds()
	rows, err := pg.query(ctx, "select count(*) from usage")
	if err != nil {
		return 0, err
	}
	if rows[0] != strconv.Itoa(b.records) {
		return 0, fmt.Errorf("the table has %s rows, but the file has %d", rows[0], b.records)
	}
	if _, err := pg.query(ctx, "truncate usage"); err != nil {
		return 0, err
	}
	_, err = pg.query(ctx, "checkpoint")
	return rate, err
}

// clientCommand prepares the ramaworkshop command exe to call a benchmark's cluster, which has no TLS.
func clientCommand(ctx context.Context, exe string, args ...string) *exec.Cmd {
	cmd := exec.CommandContext(ctx, exe, args...)
	cmd.Env = append(os.Environ(), "RAMAWORKSHOP_TLS_DIR=")
	return cmd
}
