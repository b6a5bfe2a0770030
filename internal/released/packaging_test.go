//go:build linux

package released

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
)

func writeFiles(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, text := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(text), 0o755); err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

// TestMaintainerScripts checks which commands the Debian package's scripts run. PATH contains only mock commands, which
// print their name and arguments.
func TestMaintainerScripts(t *testing.T) {
	const mock = "#!/bin/sh\necho \"${0##*/} $*\"\nexit $STATUS\n"
	mocks := writeFiles(t, map[string]string{
		"systemctl": mock, "deb-systemd-invoke": mock, "groupadd": "#!/bin/sh\necho groupadd \"$*\"\n",
		"rm": "#!/bin/sh\necho rm \"$*\"\n", "systemd-notify": "#!/bin/sh\nexit $NOT_BOOTED\n",
	})
	const (
		group   = "groupadd --system --force ramaworkshop-tls\n"
		reload  = "systemctl --system daemon-reload\n"
		restart = "deb-systemd-invoke try-restart ramaworkshop.service\n"
		stop    = "deb-systemd-invoke stop ramaworkshop.service\n"
		link    = "/etc/systemd/system/multi-user.target.wants/ramaworkshop.service\n"
	)
	for _, c := range []struct{ call, env, want string }{
		{"postinst configure", "", group + reload},
		{"postinst configure 1.0", "", group + reload + restart},
		{"postinst abort-upgrade 2.0", "", ""},
		{"prerm upgrade 2.0", "", ""},
		{"postrm upgrade 2.0", "", ""},
		{"prerm remove", "", stop},
		{"postrm remove", "", reload},
		{"postrm purge", "", "rm -f " + link + reload},

		// The scripts must succeed even if the service fails, so that the package is not left half installed.
		{"postinst configure 1.0", "STATUS=1", group + reload + restart},
		{"prerm remove", "STATUS=1", stop},

		// In these cases, systemd is not running (as in a container), or the package is installed under another root
		// directory.
		{"postinst configure 1.0", "NOT_BOOTED=1", group},
		{"prerm remove", "NOT_BOOTED=1", ""},
		{"postrm remove", "NOT_BOOTED=1", ""},
		{"postinst configure 1.0", "DPKG_ROOT=/image", "groupadd --system --force --prefix /image ramaworkshop-tls\n"},
		{"prerm remove", "DPKG_ROOT=/image", ""},
		{"postrm purge", "DPKG_ROOT=/image", "rm -f /image" + link},
	} {
		words := strings.Fields(c.call)
		cmd := exec.CommandContext(t.Context(), "../../packaging/debian/"+words[0], words[1:]...)
		cmd.Env = append([]string{"PATH=" + mocks}, strings.Fields(c.env)...)
		if out, err := cmd.CombinedOutput(); err != nil || string(out) != c.want {
			t.Errorf("%s %s: %v; it ran\n%swant\n%s", c.env, c.call, err, out, c.want)
		}
	}
}

// TestServiceSettings checks that the unit file has the non-default systemd settings that a cluster depends on.
func TestServiceSettings(t *testing.T) {
	b, err := os.ReadFile("../../packaging/ramaworkshop.service")
	if err != nil {
		t.Fatal(err)
	}
	_, service, _ := strings.Cut(string(b), "[Service]\n")
	service, _, _ = strings.Cut(service, "\n[")
	for setting, otherwise := range map[string]string{
		"OOMPolicy=continue":                   "the out-of-memory kill of one worker stops the node",
		"SupplementaryGroups=ramaworkshop-tls": "the node cannot read its certificates",
		"KillMode=mixed":                       "workers receive SIGTERM before the node has drained them",
	} {
		if !slices.Contains(strings.Split(service, "\n"), setting) {
			t.Errorf("the unit lacks %s, so %s", setting, otherwise)
		}
	}
}

func TestLicenses(t *testing.T) {
	script, err := filepath.Abs("../../packaging/licenses")
	if err != nil {
		t.Fatal(err)
	}
	files := map[string]string{
		"go.mod": "module example.org/program\ngo 1.26\n", "main.go": "package main\nfunc main() {}\n",
		"linux/License": "linux license", "linux/NOTICE": "linux notice", "windows/COPYING.md": "windows license",
		"darwin/NOTICE": "not a license", "main_freebsd.go": "package main\nimport _ \"nosuch\"\n",
	}
	for _, system := range []string{"linux", "windows", "darwin"} { // each system's file imports a different module
		path := "example.org/" + system
		files["go.mod"] += "require " + path + " v1.0.0\nreplace " + path + " => ./" + system + "\n"
		files["main_"+system+".go"] = "package main\nimport _ \"" + path + "\"\n"
		files[system+"/go.mod"] = "module " + path + "\n"
		files[system+"/library.go"] = "package library\n"
	}
	dir := writeFiles(t, files)
	run := func(targets ...string) (string, error) {
		cmd := exec.CommandContext(t.Context(), script, append([]string{"."}, targets...)...)
		cmd.Dir = dir
		out, err := cmd.CombinedOutput()
		return string(out), err
	}
	out, err := run("linux_amd64", "linux_arm64", "windows_amd64")
	for _, want := range []string{"linux license", "linux notice", "windows license"} {
		if err != nil || strings.Count(out, want) != 1 {
			t.Errorf("want %q once, got %v:\n%s", want, err, out)
		}
	}
	if out, err := run("darwin_arm64"); err == nil || !strings.Contains(out, "example.org/darwin v1.0.0 has no LICENSE") {
		t.Errorf("with a module that has no license, got %v:\n%s", err, out)
	}
	if out, err := run("freebsd_amd64", "linux_amd64"); err == nil {
		t.Errorf("a target whose imports cannot be listed is accepted:\n%s", out)
	}
}
