package deploy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"sync"

	"github.com/ramaworkshop/ramaworkshop/cluster/api"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/binaries"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/inspect"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
	"github.com/ramaworkshop/ramaworkshop/interp"
)

// nativeNodes returns the running nodes that accept compiled modules.
func nativeNodes(ctx context.Context, node *api.Client) ([]api.Node, error) {
	nodes, err := node.Nodes(ctx)
	nodes = slices.DeleteFunc(nodes, func(n api.Node) bool {
		return n.State != api.NodeAlive || !n.AllowNative || !slices.Contains(n.Roles, "supervisor")
	})
	if err == nil && len(nodes) == 0 {
		err = errors.New(`no running node accepts compiled modules: start the nodes with "ramaworkshop serve ` +
			`--allow-native", or restart a local cluster with "ramaworkshop cluster stop" and "ramaworkshop cluster up"`)
	}
	return nodes, err
}

func platformsOf(nodes []api.Node) (platforms []string) {
	for _, n := range nodes {
		platforms = append(platforms, n.Platform)
	}
	slices.Sort(platforms)
	return slices.Compact(platforms)
}

// Platform returns the GOOS/GOARCH for which to build a compiled module, based on the platforms of the cluster's nodes.
// A non-empty goos or goarch narrows the choice. Platform fails if no suitable node exists.
func Platform(ctx context.Context, node *api.Client, goos, goarch string) (string, error) {
	nodes, err := nativeNodes(ctx, node)
	if err != nil {
		return "", err
	}
	all := platformsOf(nodes)
	chosen := slices.DeleteFunc(slices.Clone(all), func(p string) bool {
		system, arch, _ := strings.Cut(p, "/")
		return goos != "" && goos != system || goarch != "" && goarch != arch
	})
	switch len(chosen) {
	case 0:
		return "", fmt.Errorf("the environment selects another platform (GOOS=%q, GOARCH=%q), but the nodes run on %s: "+
			"unset GOOS and GOARCH", goos, goarch, strings.Join(all, ", "))
	case 1:
		return chosen[0], nil
	}
	return "", fmt.Errorf("the nodes run on several platforms (%s), and a compiled module runs on only one: select it "+
		"with the environment variables GOOS and GOARCH", strings.Join(chosen, ", "))
}

// stagedBinary is a binary that has been uploaded to one node so far. That node later copies it to the other nodes.
type stagedBinary struct {
	binary meta.Binary
	client *api.Client // connected to nodes[0]
	nodes  []api.Node  // the nodes that can run the binary; nodes[0] received the upload
	output io.Writer
}

// stage uploads a binary to one of the nodes that can run it. The caller must close the result's client.
func (c *Cluster) stage(ctx context.Context, file string, b meta.Binary) (*stagedBinary, error) {
	if err := binaries.Check(b); err != nil {
		return nil, err
	}
	all, err := nativeNodes(ctx, c.Node())
	if err != nil {
		return nil, err
	}
	s := &stagedBinary{binary: b, output: c.output()}
	s.nodes = slices.DeleteFunc(slices.Clone(all), func(n api.Node) bool { return n.Platform != b.Platform })
	if len(s.nodes) == 0 {
		return nil, fmt.Errorf("the binary was built for %s, but the nodes that accept compiled modules run on %s",
			b.Platform, strings.Join(platformsOf(all), ", "))
	}
	var firstErr error
	for at, n := range s.nodes {
		if s.client, err = c.Node().Peer(n.Address); err != nil {
			return nil, err
		}
		if err = upload(ctx, s.client, file, b); err == nil {
			s.nodes[0], s.nodes[at] = n, s.nodes[0]
			return s, nil
		}
		s.client.Close()
		if firstErr == nil {
			firstErr = fmt.Errorf("upload the binary to node %s: %w\nNothing was deployed; retry the command",
				n.Name, err)
		}
	}
	return nil, firstErr
}

func upload(ctx context.Context, to *api.Client, file string, b meta.Binary) error {
	f, err := os.Open(file)
	if err != nil {
		return err
	}
	defer f.Close()
	return to.Upload(ctx, b, f)
}

// run runs the binary on s.nodes[0] with the given request, and returns the response. It also stores the binary's
// protocol version in s.binary.
func (s *stagedBinary) run(ctx context.Context, q inspect.Request) (*inspect.Response, error) {
	request, err := json.Marshal(q)
	if err != nil {
		return nil, err
	}
	node := s.nodes[0]
	result, err := s.client.Inspect(ctx, s.binary, request)
	if err != nil {
		return nil, fmt.Errorf("run the binary on node %s: %w", node.Name, err)
	}
	if result.Failed != "" {
		printed := ""
		if output := strings.TrimSpace(result.Output); output != "" {
			printed = ". Its output was:\n" + output
		}
		return nil, fmt.Errorf("the binary failed on node %s before it had loaded the module (%s), so nothing was "+
			"deployed%s", node.Name, result.Failed, printed)
	}
	var r inspect.Response
	// Check the protocol version before reporting decodeErr, because a version mismatch can make decoding fail.
	decodeErr := json.Unmarshal(result.Response, &r)
	s.binary.Protocol, s.binary.Release = r.Protocol, r.Release
	if reason := node.Unfit(meta.Deployment{Binary: &s.binary}); reason != "" {
		return nil, fmt.Errorf("node %s %s", node.Name, reason)
	}
	// A deployment runs the binary twice: first to describe the module, and then to check the module. The output of
	// init functions would therefore appear twice. To avoid that, print the first run's output only if that run failed.
	if q.Check != nil || r.Error != "" {
		fmt.Fprint(s.output, result.Output)
	}
	switch {
	case decodeErr != nil:
		return nil, fmt.Errorf("cannot decode the response of the binary: %w", decodeErr)
	case r.Error != "":
		return nil, errors.New(r.Error)
	case r.Result == nil && q.Check != nil, r.Declarations == nil && q.Check == nil:
		return nil, errors.New("the response of the binary is incomplete")
	}
	return &r, nil
}

// distribute copies the binary from s.nodes[0] to the other nodes, and returns the nodes that have a copy. A majority
// of the nodes must get a copy, so that the binary survives the loss of a node. Otherwise, distribute returns an error.
// Nodes without a copy fetch the binary on demand.
func (s *stagedBinary) distribute(ctx context.Context) (holders []string, err error) {
	errs := make([]error, len(s.nodes))
	var copying sync.WaitGroup
	for at, n := range s.nodes[1:] {
		copying.Go(func() {
			if err := s.client.Ship(ctx, api.Shipment{Binary: s.binary, To: n.Name}); err != nil {
				errs[at+1] = fmt.Errorf("copy the binary from node %s to node %s: %w", s.nodes[0].Name, n.Name, err)
			}
		})
	}
	copying.Wait()
	for at, n := range s.nodes {
		if errs[at] == nil {
			holders = append(holders, n.Name)
		}
	}
	if 2*len(holders) <= len(s.nodes) {
		return nil, fmt.Errorf("%w\nOnly %d of %d nodes have the binary, so nothing was deployed; retry the command",
			errors.Join(errs...), len(holders), len(s.nodes))
	}
	for _, err := range errs {
		if err != nil {
			fmt.Fprintln(s.output, "Warning:", err)
		}
	}
	return holders, nil
}

func (c *Cluster) checkExecutable(ctx context.Context, code *Code, plan planner) (*checkedModule, error) {
	b, err := binaries.Identify(code.Executable)
	if err != nil {
		return nil, err
	}
	b.Platform = code.Platform
	s, err := c.stage(ctx, code.Executable, b)
	if err != nil {
		return nil, err
	}
	defer s.client.Close()
	described, err := s.run(ctx, inspect.Request{Variable: code.Variable, Reserved: interp.DSLNames()})
	if err != nil {
		return nil, err
	}
	check, err := plan(described.Module)
	if err != nil {
		return nil, err
	}
	r, err := s.run(ctx, inspect.Request{Variable: code.Variable, Check: check})
	if err != nil {
		return nil, err
	}
	source := &bundle.Source{
		Files: []bundle.File{{Name: "types.go", Text: described.Declarations.Text}}, Renamed: described.Declarations.Renamed,
	}
	holders, err := s.distribute(ctx)
	return &checkedModule{
		Result: r.Result, name: r.Module, source: source.Pack(), binary: &s.binary, binaryNodes: holders,
	}, err
}

// download copies an instance's binary into the given store, from any node that has an intact copy.
func (c *Cluster) download(ctx context.Context, i *meta.Instance, store binaries.Store) error {
	nodes, err := c.Node().Nodes(ctx)
	if err != nil {
		return err
	}
	var reasons []string
	for _, n := range nodes {
		if n.State != api.NodeAlive || !n.AllowNative {
			continue
		}
		from, err := c.Node().Peer(n.Address)
		if err != nil {
			return err
		}
		err = from.Download(ctx, *i.Binary, func(content io.Reader) error { return store.Put(*i.Binary, content) })
		from.Close()
		if err == nil || ctx.Err() != nil {
			return err
		}
		reasons = append(reasons, err.Error())
	}
	return fmt.Errorf("cannot copy the module's binary from any node: %s", strings.Join(reasons, "; "))
}
