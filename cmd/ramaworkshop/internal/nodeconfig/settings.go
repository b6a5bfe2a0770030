// Package nodeconfig reads the settings of a node from flags, environment variables and a configuration file, and
// selects its data directory.
package nodeconfig

import (
	"cmp"
	"fmt"
	"os"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ramaworkshop/ramaworkshop/cluster/node"
)

// Settings records the value and origin of each flag of the serve command.
type Settings struct {
	file   string // the configuration file; empty if there is none
	values map[string]flagValue
	// dataInFile reports whether the configuration file specifies a data directory, even if that value is overridden.
	dataInFile bool
}

// settable reports whether a flag can be set in the configuration file and in the environment.
func settable(f *pflag.Flag) bool { return f.Name != "config" && f.Name != "help" }

// Load fills in the flags that were not given on the command line. It takes each value from the
// environment, or else from the configuration file. The flag --data is resolved separately, by dataDir.
func Load(cmd *cobra.Command, file string) (s Settings, err error) {
	flags := cmd.LocalNonPersistentFlags()
	if s.file, err = InputPath(cmp.Or(file, os.Getenv(EnvVarName("config"))), ""); err != nil {
		return s, fmt.Errorf("--config: %w", err)
	}
	s.values = map[string]flagValue{}
	if s.file != "" {
		if s.values, err = readConfigFile(s.file, flags); err != nil {
			return s, err
		}
	}
	s.dataInFile = s.values["data"].raw != ""
	flags.VisitAll(func(f *pflag.Flag) {
		if err != nil || !settable(f) {
			return
		}
		v := s.values[f.Name]
		if f.Changed {
			v = flagValue{value: f.Value.String(), raw: f.Value.String(), origin: "--" + f.Name}
		} else if text, ok := os.LookupEnv(EnvVarName(f.Name)); ok {
			v = flagValue{value: text, raw: text, origin: EnvVarName(f.Name)}
			if _, isList := f.Value.(pflag.SliceValue); isList {
				v.value, v.err = configList(text)
			}
		}
		s.values[f.Name] = v
		if f.Changed || f.Name == "data" {
			return
		}
		if v.err == nil && v.value != "" {
			v.err = flags.Set(f.Name, v.value) // the error from Set already includes the value
		}
		if v.err != nil {
			err = fmt.Errorf("%s: cannot set --%s: %w", v.origin, f.Name, v.err)
		}
	})
	return s, err
}

// Complete finishes a node's configuration: it splits list values, sets the default node name, and resolves paths.
func (s Settings) Complete(c *node.Config) error {
	c.Join, c.Roles = listItems(c.Join...), listItems(c.Roles...)
	var err error
	if c.TLSDir, err = InputPath(c.TLSDir, s.baseFile("tls-dir")); err != nil {
		return fmt.Errorf("%s: %w", s.values["tls-dir"].origin, err)
	}
	unnamed := c.Name == ""
	if unnamed {
		c.Name = hostname()
	}
	var warning string
	if c.Data, warning, err = s.dataDir(c.Name); err != nil {
		return err
	}
	if warning != "" {
		c.Log.Warn(warning)
	}
	if unnamed && s.values["data"].raw == "" && len(c.Join) == 0 {
		return checkHostName(c.Name, c.Data)
	}
	return nil
}

// baseFile returns the configuration file's path, for resolving a relative path in the flag's value. It returns "" if
// the flag was set on the command line or in the environment.
func (s Settings) baseFile(flag string) string {
	if v := s.values[flag]; v.inFile || v.raw == "" {
		return s.file
	}
	return ""
}

// EnvVarName returns the name of the environment variable that sets a flag.
func EnvVarName(flag string) string {
	return "RAMAWORKSHOP_" + strings.ToUpper(strings.ReplaceAll(flag, "-", "_"))
}

func hostname() string {
	name, err := os.Hostname()
	if err != nil || name == "" {
		return "node1"
	}
	return strings.Map(func(r rune) rune {
		if r == '.' || r == '-' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' || r >= 'A' && r <= 'Z' {
			return r
		}
		return '-'
	}, name)
}
