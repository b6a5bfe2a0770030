package main

import (
	"bytes"
	"cmp"
	"fmt"
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/text/encoding/unicode"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
	"github.com/ramaworkshop/ramaworkshop/cmd/ramaworkshop/internal/nodeconfig"
)

// summarizeConfig writes a configuration file and loads it as "serve" would. It returns the node's name, data
// directory, join addresses and log output, or the error text. The working directory is shown as ".".
func summarizeConfig(t *testing.T, file, text string, args ...string) string {
	t.Helper()
	cwd, err := os.Getwd()
	if err != nil {
		t.Fatal(err)
	}
	t.Setenv("HOME", filepath.Join(cwd, "home"))
	t.Setenv("USERPROFILE", filepath.Join(cwd, "home"))
	cmd := newServe()
	err = cmp.Or(os.MkdirAll(filepath.Dir(file), 0o755), os.WriteFile(file, []byte(text), 0o644), cmd.ParseFlags(args))
	if err != nil {
		t.Fatal(err)
	}
	var log bytes.Buffer
	c := node.Config{Log: slog.New(slog.NewTextHandler(&log, nil))}
	s, err := nodeconfig.Load(cmd, file)
	if err == nil {
		c.Name, _ = cmd.Flags().GetString("name")
		c.Join, _ = cmd.Flags().GetStringSlice("join")
		err = s.Complete(&c)
	}
	result := fmt.Sprintf("name=%s data=<%s> join=%q %s", c.Name, c.Data, c.Join, &log)
	if err != nil {
		result = "error: " + err.Error()
	}
	return filepath.ToSlash(strings.ReplaceAll(result, cwd, "."))
}

func TestConfigFileSyntax(t *testing.T) {
	utf16, err := unicode.UTF16(unicode.LittleEndian, unicode.UseBOM).NewEncoder().String("data = grün\r\n")
	if err != nil {
		t.Fatal(err)
	}
	const two = `join=["a:1" "b:2"]`
	for text, want := range map[string]string{
		"data = disk\t# it's fast":         "<./disk>",
		"data\u00a0=\u00a0disk\u00a0# x":   "<./disk>",
		`data = "my # disk" # comment`:     "<./my # disk>",
		`data = '$disk'`:                   "<./$disk>",
		"data = Ann's disk":                "<./Ann's disk>",
		"data = ~/disk":                    "<./home/disk>",
		`data = "~/disk"`:                  "<./home/disk>",
		"\ufeffname = n\r\ndata = d\r\n":   "name=n data=<./d>",
		"name = n\rdata = d\r":             "name=n data=<./d>",
		"# gr\xfcn\nname = 'n'":            "name=n data=<./ramaworkshop-data/n>",
		utf16:                              "<./grün>",
		"data = d\ndata = \"d\"":           "<./d>",
		"join = a:1 , b:2, # others":       two,
		"join = a:1 b:2":                   two,
		`join = "a:1, b:2"`:                two,
		`join = ["a:1", 'b:2']`:            two,
		"join = [::1]:1, [::1]:2":          `join=["[::1]:1" "[::1]:2"]`,
		"join = # none yet":                "join=[]",
		"\ndata = disk#1":                  `error: n.conf:2: "disk#1" is ambiguous`,
		"data = disk ; fast":               `error: n.conf:1: "disk ; fast" is ambiguous`,
		"data = disk // fast":              `error: n.conf:1: "disk // fast" is ambiguous`,
		"data = disk name = n":             `error: n.conf:1: "disk name = n" is ambiguous`,
		"data = “disk”":                    `error: n.conf:1: "“disk”" is ambiguous`,
		"data = disk\u200b":                `error: n.conf:1: "disk\u200b" contains an invisible`,
		"data = gr\xfcn":                   "error: n.conf:1: the value is not valid UTF-8",
		`data = "disk`:                     "error: n.conf:1: the closing quote",
		`data = "my" disk`:                 `error: n.conf:1: unexpected "disk"`,
		"data = $HOME/disk":                "error: n.conf:1: variables are not expanded",
		"data = ~ann/disk":                 "error: n.conf:1: cannot expand",
		"data = # disk":                    "error: n.conf:1: data has no value",
		"data =":                           "error: n.conf:1: data has no value",
		"--data=~/d":                       `error: n.conf:1: "--data" starts with a dash`,
		"data = a\ndata = b":               "error: n.conf:2: data already has a different value at n.conf:1",
		"join = a:1#b:2":                   "error: n.conf:1: cannot set --join",
		"join = [a:1,":                     "error: n.conf:1: cannot set --join",
		"; data = a":                       "error: n.conf:1: expected NAME = VALUE",
		"na\u200bme = n":                   `error: n.conf:1: unknown flag --na\u200bme`,
		"# old\rdata = disk\nname = n\n":   "error: n.conf:1: the line contains a carriage return",
		"\xff\xfe\x00\x00d\x00\x00\x00=\n": "error: n.conf:1: the file is not UTF-8",
	} {
		t.Run("", func(t *testing.T) {
			t.Chdir(t.TempDir())
			if got := summarizeConfig(t, "n.conf", text); !strings.Contains(got, filepath.ToSlash(want)) {
				t.Errorf("%q\ngot  %s\nwant %s", text, got, want)
			}
		})
	}
}

// TestDataDirSelection checks how a node chooses its data directory. If data already exists, the node must either use
// that data or refuse to start. The node may create a new directory only if the configured path is unambiguous.
func TestDataDirSelection(t *testing.T) {
	const warned = `> join=[] time=`
	for name, c := range map[string]struct {
		file, text string
		link       string // if set, n.conf is a symbolic link to this path
		existing   []string
		env        map[string]string
		args       []string
		want       string
	}{
		"comment added":            {text: "data = d # fast", existing: []string{"d"}, want: "<./d>"},
		"comment in the name":      {text: "data = d # fast", existing: []string{"d # fast"}, want: "<./d # fast" + warned},
		"comment removed":          {text: "data = d", existing: []string{"d # fast"}, want: "contains no node data, but"},
		"quotes in the name":       {text: "data = 'd'", existing: []string{"'d'"}, want: "<./'d'" + warned},
		"tilde in the name":        {text: "data = ~/d", existing: []string{"~/d"}, want: "<./~/d" + warned},
		"variable in the name":     {text: "data = $HOME/d", existing: []string{"$HOME/d"}, want: "<./$HOME/d" + warned},
		"both readings":            {text: "data = ~/d", existing: []string{"~/d", "home/d"}, want: "n.conf:1: the data directory is ambiguous"},
		"in the working directory": {file: "etc/n.conf", text: "data = d", existing: []string{"d"}, want: "<./d>"},
		"next to the file":         {file: "etc/n.conf", text: "data = d", existing: []string{"etc/d"}, want: "<./etc/d" + warned},
		"in both places":           {file: "etc/n.conf", text: "data = d", existing: []string{"d", "etc/d"}, want: "is ambiguous"},
		"in neither place":         {file: "etc/n.conf", text: "data = d", want: "etc/n.conf:1: the relative path"},
		"default next to the file": {file: "etc/n.conf", text: "name = n", existing: []string{"etc/ramaworkshop-data/n"}, want: "<./etc/ramaworkshop-data/n" + warned},
		"default in neither place": {file: "etc/n.conf", text: "name = n", want: "<./ramaworkshop-data/n" + warned},
		"default already in use":   {file: "etc/n.conf", text: "name = n", existing: []string{"ramaworkshop-data/n"}, want: "<./ramaworkshop-data/n" + warned},
		"absolute path":            {file: "etc/n.conf", text: "data = ~/d", want: "<./home/d>"},
		"empty line in use":        {text: "name = n\ndata =", existing: []string{"ramaworkshop-data/n"}, want: "<./ramaworkshop-data/n" + warned},
		"empty flag":               {text: "name = n", args: []string{"--data="}, want: "<./ramaworkshop-data/n>"},
		"link, default":            {link: "e/n.conf", text: "name = n", existing: []string{"e/ramaworkshop-data/n"}, want: "<./e/ramaworkshop-data/n" + warned},
		"link, relative":           {link: "e/n.conf", text: "data = d", existing: []string{"e/d"}, want: "<./e/d" + warned},
		"link, no data":            {link: "e/n.conf", text: "data = d", want: "n.conf:1: the relative path"},
		"link, own data":           {link: "e/n.conf", text: "data = d", existing: []string{"d", "e/d"}, want: "<./d" + warned},
		"link in one directory":    {link: "real.conf", text: "data = d", want: "<./d>"},
		"relative flag":            {file: "etc/n.conf", text: "data = a#b", args: []string{"--data=d"}, want: "<./d>"},
		"tilde in a flag":          {args: []string{"--data=~/d", "--join=a:1, b:2"}, want: `<./home/d> join=["a:1" "b:2"]`},
		"tilde in a variable":      {env: map[string]string{"DATA": "~/d", "JOIN": "a:1, b:2"}, want: `<./home/d> join=["a:1" "b:2"]`},
		"empty variable":           {text: "data = d", existing: []string{"d"}, env: map[string]string{"DATA": ""}, want: "RAMAWORKSHOP_DATA: the empty value"},
		"variable with CR":         {env: map[string]string{"DATA": "d\r"}, want: "ends with white space"},
		"variable with quotes":     {env: map[string]string{"DATA": "'d'"}, want: "starts with a quote"},
		"host renamed":             {existing: []string{"ramaworkshop-data/old_host"}, want: "add --name old_host"},
		"second node":              {text: "name = n", existing: []string{"ramaworkshop-data/first"}, want: "<./ramaworkshop-data/n>"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for _, dir := range c.existing {
				store := filepath.Join(dir, "node")
				if err := cmp.Or(os.MkdirAll(store, 0o755), os.WriteFile(filepath.Join(store, "LOCK"), nil, 0o644)); err != nil {
					t.Fatal(err)
				}
			}
			if c.link != "" {
				if err := cmp.Or(os.MkdirAll(filepath.Dir(c.link), 0o755), os.Symlink(c.link, "n.conf")); err != nil {
					t.Skipf("cannot create a symbolic link: %v", err)
				}
			}
			for flag, value := range c.env {
				t.Setenv(nodeconfig.EnvVarName(flag), value)
			}
			if got := summarizeConfig(t, cmp.Or(c.file, "n.conf"), c.text, c.args...); !strings.Contains(got, c.want) {
				t.Errorf("got  %s\nwant %s", got, c.want)
			}
		})
	}
}
