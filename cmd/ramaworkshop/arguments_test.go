package main

import (
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/nodeconfig"
	"github.com/ramaworkshop/ramaworkshop/internal/cliargs"
)

// checkedArguments parses a command line and applies checkArguments, without running the command.
func checkedArguments(t *testing.T, words ...string) (cmd *cobra.Command, args []string, warnings string, err error) {
	t.Helper()
	cmd, words, err = newRoot().Find(words)
	if err == nil {
		err = cmd.ParseFlags(words)
	}
	if err != nil {
		t.Fatal(words, err)
	}
	var out strings.Builder
	cmd.SetErr(&out)
	args = cmd.Flags().Args()
	err = cmd.Root().PersistentPreRunE(cmd, args)
	return cmd, args, out.String(), err
}

func commandWords(c *cobra.Command, more ...string) []string {
	return append(strings.Fields(c.CommandPath())[1:], more...)
}

// TestEveryPathArgument tests all flags and operands that take a path. Each must expand "~" and reject remote
// locations. The test finds these arguments by their help texts, so new commands are covered automatically.
func TestEveryPathArgument(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	t.Chdir(t.TempDir())
	describesPath := regexp.MustCompile(`^(\w+ ){0,2}(file|directory|folder)\b|\bthis file\b`)
	isPath := regexp.MustCompile(`FILE|DIR|FOLDER|SOURCE|COURSE`)
	count := 0
	check := func(c *cobra.Command, line func(path string) []string, read func(*cobra.Command, []string) string) {
		count++
		for _, remote := range []string{"s3://bucket/x", "https://example.invalid/x", "ann@nas:x", "nas:/srv/x"} {
			if _, _, _, err := checkedArguments(t, commandWords(c, line(remote)...)...); err == nil ||
				!strings.Contains(err.Error(), "only local paths") {
				t.Errorf("%s %q: %v", c.CommandPath(), line(remote), err)
			}
		}
		cmd, args, _, err := checkedArguments(t, commandWords(c, line("~/x")...)...)
		if err != nil || read(cmd, args) != filepath.Join(home, "x") {
			t.Errorf("%s %q: got %s, %v", c.CommandPath(), line("~/x"), read(cmd, args), err)
		}
	}
	walkCommands(newRoot(), func(c *cobra.Command) {
		if c.HasParent() && (c.PersistentPreRun != nil || c.PersistentPreRunE != nil) {
			t.Errorf("%s hides checkArguments", c.CommandPath())
		}
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if f.Value.Type() == "string" && describesPath.MatchString(f.Usage) && c.Name() != "serve" {
				check(c, func(path string) []string { return []string{"--" + f.Name + "=" + path} },
					func(cmd *cobra.Command, _ []string) string { return cmd.Flag(f.Name).Value.String() })
			}
		})
		for i, word := range strings.Fields(c.Use)[1:] {
			if _, takesURL := c.Annotations[takesClassURL]; isPath.MatchString(word) && !takesURL {
				check(c, func(path string) []string { return append(slices.Repeat([]string{"./a"}, i), path) },
					func(_ *cobra.Command, args []string) string { return args[i] })
			}
		}
	})
	if count < 40 {
		t.Errorf("only %d path arguments were found", count)
	}
	if _, err := nodeconfig.InputPath("https://example.invalid/node.conf", ""); err == nil {
		t.Error("serve accepts a URL as its configuration file")
	}
	t.Chdir(t.TempDir())
	if got := summarizeConfig(t, "node.conf", "", "--data", "nas:/data"); !strings.Contains(got, "HOST:PATH") {
		t.Errorf("serve accepts a remote data directory: %s", got)
	}
}

func TestShareOperandIgnoresUsage(t *testing.T) {
	home := t.TempDir()
	t.Setenv("HOME", home)
	t.Setenv("USERPROFILE", home)
	cmd := newShare(&flags{})
	for _, cmd.Use = range []string{cmd.Use, "share [DIR|URL]", "share [TARGET]"} {
		for arg, want := range map[string]string{
			"~/x": filepath.Join(home, "x"), "http://host/x": "http://host/x", "host:7070": "host:7070", "nas:/srv": "",
		} {
			args := []string{arg}
			if err := resolvePaths(cmd, args); args[0] != want || (err != nil) != (want == "") {
				t.Errorf("%s with %s: got %q, %v", cmd.Use, arg, args[0], err)
			}
		}
	}
}

func TestPathSpellings(t *testing.T) {
	for path, remote := range map[string]bool{
		"gs://b": true, "file:///srv": true, "remote:bucket/x": true, "10.0.0.1:22/x": true, "[::1]:x": true, "nas1:": true,
		"node12:2026/x": true, "./nas:x": false, "a/b:c": false, "2026-01-02T10:30:00+01:00": false, "at-9:05.jsonl": false,
		"dump_20260102_10:30": false, "10:30": false, "a b: c": false,
	} {
		if err := cliargs.CheckLocal(path); (err != nil) != remote {
			t.Errorf("%s: got %v", path, err)
		}
	}
	t.Setenv("HOME", t.TempDir())
	t.Chdir(t.TempDir())
	for _, dir := range []string{"~/old", "nas:x", "~draft"} {
		if err := os.MkdirAll(dir, 0o700); err != nil {
			t.Skip("needs a file system that allows this name:", err)
		}
	}
	for path, want := range map[string]string{"~/old": "./~/old", "nas:x": "nas:x", "~draft": "~draft"} {
		if got, err := (pathUse{}).resolve(path, io.Discard); err != nil || got != want {
			t.Errorf("%s, which exists: got %s, %v", path, got, err)
		}
	}
	if _, err := pathFlags["restore from"].resolve("nas:x", io.Discard); err == nil {
		t.Error("a local directory passes for a remote backup")
	}
}

func TestMisleadingExtensions(t *testing.T) {
	t.Parallel()
	for line, warns := range map[string]bool{
		"export --file a.csv": true, "export --file a.CSV.gz": true, "export --file a.jsonl.zst": true,
		"export --file a.jsonl.gz": false, "export --file a.2026": false, "run --journal a.html": true,
		"run --journal a.gz": false, "profile -o a.svg": true, "profile -o a.pb.gz": false, "progress export a.csv": true,
		"progress export a.json.gz": true, "progress export a.json": false, "backup --to a.tar.gz": true,
		"backup --to a.d": false, "append --file a.csv": false,
	} {
		if _, _, warnings, err := checkedArguments(t, strings.Fields(line)...); err != nil || (warnings != "") != warns {
			t.Errorf("%s: got %q, %v", line, warnings, err)
		}
	}
}

func TestEveryRepeatedFlag(t *testing.T) {
	t.Parallel()
	used := map[string]bool{}
	walkCommands(newRoot(), func(c *cobra.Command) {
		c.LocalFlags().VisitAll(func(f *pflag.Flag) {
			if !slices.Contains([]string{"string", "int", "stringSlice", "stringArray", "intSlice"}, f.Value.Type()) {
				return
			}
			used[f.Name], used[strings.Join(commandWords(c, f.Name), " ")] = true, true
			flag := "--" + f.Name
			if _, _, _, err := checkedArguments(t, commandWords(c, flag, "1", flag, "1")...); err != nil {
				t.Errorf("%s with the same %s twice: %v", c.CommandPath(), flag, err)
			}
			cmd, _, _, err := checkedArguments(t, commandWords(c, flag, "1", flag, "2")...)
			got := cmd.Flag(f.Name).Value.String()
			_, isSlice := f.Value.(pflag.SliceValue)
			_, isList := flagRule(listFlags, c, f.Name)
			single, _ := flagRule(singleFlags, c, f.Name)
			use, _ := flagRule(pathFlags, c, f.Name)
			ok := err == nil && got == "2"
			if isSlice || isList {
				ok = err == nil && strings.Contains(got, "1") && strings.Contains(got, "2")
			} else if single || use.format != "" || use.isBackup {
				ok = err != nil && strings.Contains(err.Error(), flag+` takes one value, but got "1" and "2"`)
			}
			if !ok {
				t.Errorf("%s %s 1 %[2]s 2: got %s, %v", c.CommandPath(), flag, got, err)
			}
		})
	})
	for name := range singleFlags {
		if !used[name] {
			t.Errorf("singleFlags has the unknown flag %q", name)
		}
	}
	for name := range listFlags {
		if !used[name] {
			t.Errorf("listFlags has the unknown flag %q", name)
		}
	}
}
