package main

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"runtime"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ramaworkshop/ramaworkshop/cluster/deploy"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/bundle"
	"github.com/ramaworkshop/ramaworkshop/cluster/deploy/nativebuild"
	"github.com/ramaworkshop/ramaworkshop/cluster/meta"
)

// settingFlags are the flags that change the settings of a module.
type settingFlags struct{ set, unset []string }

func (s *settingFlags) add(cmd *cobra.Command) {
	cmd.Flags().StringArrayVar(&s.set, "set", nil,
		"setting that the module reads in its Setup, as `KEY=VALUE`; can be repeated; not for secrets")
	cmd.Flags().StringSliceVar(&s.unset, "unset", nil, "`KEY` of a setting to remove; can be repeated")
}

func (s *settingFlags) changes() (deploy.Changes, error) {
	c := deploy.Changes{Set: map[string]string{}, Unset: s.unset}
	for _, pair := range s.set {
		key, value, ok := strings.Cut(pair, "=")
		switch old, repeated := c.Set[key]; {
		case !ok:
			return c, fmt.Errorf("--set %s: expected KEY=VALUE, such as --set region=eu", pair)
		case repeated && old != value:
			return c, fmt.Errorf("--set %s is given twice with different values: keep only one", key)
		case slices.Contains(s.unset, key):
			return c, fmt.Errorf("%s is listed in both --set and --unset: keep only one", key)
		}
		c.Set[key] = value
	}
	return c, meta.Deployment{Settings: c.Set}.Check()
}

// compile builds the source for the platform of the cluster's nodes, and sets code.Executable to the result. The caller
// must call cleanup to delete the binary.
func compile(cmd *cobra.Command, r *targetFlags, source string, code *deploy.Code) (cleanup func(), err error) {
	node, err := r.dial()
	if err != nil {
		return nil, err
	}
	code.Platform, err = deploy.Platform(cmd.Context(), node, os.Getenv("GOOS"), os.Getenv("GOARCH"))
	if err := errors.Join(err, node.Close()); err != nil {
		return nil, err
	}
	temp, err := os.MkdirTemp("", "ramaworkshop-")
	if err != nil {
		return nil, err
	}
	cleanup = func() { os.RemoveAll(temp) }
	printLine(cmd.ErrOrStderr(), "Compiling %s for %s.", source, code.Platform)
	code.Executable, err = nativebuild.Build(cmd.Context(), source, code.Platform, temp, cmd.ErrOrStderr())
	if err != nil {
		cleanup()
		return nil, err
	}
	return cleanup, nil
}

// sourceForNodes reads the files that "go build" would select on the platform of the cluster's nodes. It tells the user
// which files it has left out.
func sourceForNodes(cmd *cobra.Command, c *deploy.Cluster, path string) (source *bundle.Source, err error) {
	platforms, err := c.Platforms(cmd.Context())
	if err != nil {
		return nil, err
	}
	if platforms == nil {
		platforms = []string{runtime.GOOS + "/" + runtime.GOARCH}
	}
	for _, platform := range platforms {
		next, err := bundle.ReadFor(path, platform)
		if err != nil {
			return nil, err
		}
		if source != nil && !bytes.Equal(source.Pack(), next.Pack()) {
			return nil, fmt.Errorf("--source %s: build constraints select different files for %s and %s, but all nodes run "+
				"the same source: remove the module's platform-specific files", path, platforms[0], platform)
		}
		source = next
	}
	for _, note := range source.Notes {
		printLine(cmd.ErrOrStderr(), "%s", note)
	}
	return source, nil
}
