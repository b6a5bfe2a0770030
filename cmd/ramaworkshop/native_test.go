//go:build unix

package main

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/cluster/local"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// nativeShop is the source of a module for "deploy --native". It imports net/http, a third-party library, and a package
// of its own.
const nativeShop = `package shop

import (
	"context"
	"fmt"
	"net/http"
	"net/url"

	"example.org/app/model"
	"example.org/shout"
	. "github.com/ramaworkshop/ramaworkshop/rama"
	"github.com/ramaworkshop/ramaworkshop/rama/ops"
)

type Order struct {
	Item string
	By   model.User
}

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	hook, region, token := setup.RequiredSetting("hook"), setup.Setting("region", "eu"), setup.Secret("SHOP_TOKEN")
	notify := func(ctx context.Context, o Order) (string, error) {
		fmt.Print("failed is not a word of the protocol here; key ", token.Reveal(), "\n")
		r, err := http.Get(hook + "/" + o.Item + "?key=" + url.QueryEscape(token.Reveal()))
		if err != nil {
			return "", err
		}
		return fmt.Sprint(shout.Loud(o.By.Name), " ", o.By.Role, " ", region, " ", r.StatusCode), r.Body.Close()
	}
	setup.DeclareDepot("*orders", HashBy("item"))
	s := topologies.Stream("orders")
	s.DeclarePState("$$sold", MapSchema(String, Long))
	s.SourceWith(SourceOptions{Depot: "*orders", Retry: NoRetry}, "*order",
		Async(notify, "*order").Out("*result"),
		Call(func(o Order) string { return o.Item }, "*order").Out("*item"),
		LocalTransform("$$sold", Key("*item"), NilToVal(0), Term(ops.Inc)),
		AckReturn("*result"))
	topologies.Query("greet", In("*user"), "*text",
		Call(func(u model.User) string { return "hello " + u.Name }, "*user").Out("*text"), OriginPartition())
})
`

// workshopShop is a single-file version of the module Shop, for use in a workshop folder. It can be interpreted or
// compiled.
const workshopShop = `package main

import . "github.com/ramaworkshop/ramaworkshop/rama"

type Ping struct{ Item string }

var Shop = Module("Shop", func(setup *Setup, topologies *Topologies) {
	region, token := setup.Setting("region", "none"), setup.Secret(setup.Setting("secret", "SHOP_TOKEN"))
	setup.DeclareDepot("*orders", HashBy("item"))
	s := topologies.Stream("orders")
	s.DeclarePState("$$sold", MapSchema(String, Long))
	s.Source("*orders", "*order", AckReturn(region+" "+token.String()))
})

func main() { panic("the program's own main function must not run") }
`

func writeFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(dir, name)
		if err := errors.Join(os.MkdirAll(filepath.Dir(file), 0o700), os.WriteFile(file, []byte(text), 0o600)); err != nil {
			t.Fatal(err)
		}
	}
}

// newNativeApp creates the Go module of a sample application. Its go.mod and go.sum list only the application's own
// dependencies, as after "go mod tidy". They deliberately lack the extra dependencies that the worker binary needs.
func newNativeApp(t *testing.T) (dir string) {
	suite.ShareBuildCache(t)
	// Set the Go cache locations explicitly, because the learner's commands run with a different home directory.
	for _, name := range []string{"GOCACHE", "GOMODCACHE"} {
		value, err := exec.Command("go", "env", name).Output()
		if err != nil {
			t.Fatal(err)
		}
		t.Setenv(name, strings.TrimSpace(string(value)))
	}
	root, err := filepath.Abs("../..")
	sums, readErr := os.ReadFile(filepath.Join(root, "go.sum"))
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	dir = filepath.Join(t.TempDir(), "app")
	writeFiles(t, dir, map[string]string{
		"go.mod": fmt.Sprintf("module example.org/app\ngo 1.26.0\nrequire example.org/shout v0.0.0\nrequire %s v0.0.0\n"+
			"replace example.org/shout => ../shout\nreplace %[1]s => %q\n", "github.com/ramaworkshop/ramaworkshop", root),
		"go.sum":            regexp.MustCompile(`(?m)^go.opentelemetry.io/otel/exporters\S* \S*\d h1.*\n`).ReplaceAllString(string(sums), ""),
		"shop.go":           nativeShop,
		"model/model.go":    "package model\ntype Role int\nconst (Guest Role = iota; Admin)\ntype User struct{Name string; Role Role}",
		"../shout/go.mod":   "module example.org/shout\n",
		"../shout/shout.go": "package shout\nimport \"strings\"\nfunc Loud(s string) string { return strings.ToUpper(s) }",
	})
	if out, err := exec.Command("go", "-C", dir, "list", "-mod=mod", "-deps").CombinedOutput(); err != nil {
		t.Fatalf("%s%v", out, err)
	}
	return dir
}

func TestNative(t *testing.T) {
	suite.OnlyLong(t)
	const token = "s3cret/t0ken"
	t.Setenv("RAMAWORKSHOP_SECRET_SHOP_TOKEN", token)
	hook := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/abort" {
			panic(http.ErrAbortHandler)
		} else if r.FormValue("key") != token {
			w.WriteHeader(http.StatusForbidden)
		}
	}))
	defer hook.Close()
	app, l := newNativeApp(t), newLearner(t)
	l.startCluster(3)
	const order = `Order{Item: "tea", By: model.User{Name: "ann", Role: model.Admin}}`
	sold := 0
	checkOrder := func(region string) {
		t.Helper()
		l.expect("ANN 1 "+region+" 200", "append", "Shop", "*orders", order)
		sold++
		l.expect(fmt.Sprintln(sold), "select", "Shop", "$$sold", `Key("tea")`)
	}
	binaries := func(node string) []string {
		files, _ := filepath.Glob(filepath.Join(l.dir, ".cluster", node, "binaries", "*")) // the pattern is valid
		return files
	}

	goMod, _ := os.ReadFile(filepath.Join(app, "go.mod"))
	l.expect("does not read the setting regoin; did you mean region?", "deploy", "--action", "launch", "--native",
		"--source", app, "--replication-factor", "3", "--threads", "2", "--workers", "1", "--set", "hook="+hook.URL,
		"--set", "regoin=us")
	if now, err := os.ReadFile(filepath.Join(app, "go.mod")); err != nil || string(now) != string(goMod) {
		t.Errorf("go.mod has changed: %s, %v", now, err)
	}
	checkOrder("eu")
	l.expect("ANN 1 eu 200", "append", "Shop", "*orders", `{"item": "jam", "by": {"name": "ann", "role": 1}}`,
		"--type", "Order")
	l.expect("hello bob", "query", "Shop", "greet", `model.User{Name: "bob"}`)
	l.expect("!/abort?key=[secret SHOP_TOKEN]", "append", "Shop", "*orders", `Order{Item: "abort"}`)
	l.expect(`Setting regoin = "us"`, "status", "Shop")
	l.expect("Compiled for ", "status", "Shop")
	l.expectPost("/rest/Shop/pstate/$$sold/selectOne", `["tea"]`, "1")
	profile := filepath.Join(t.TempDir(), "heap.pprof")
	l.expect("Saved the profile", "profile", "Shop", "0", "--kind", "heap", "--output", profile)

	// Check that bad input leaves the running version untouched.
	update := []string{"deploy", "--action", "update", "--native", "--source", app}
	writeFiles(t, app, map[string]string{"bad.go": "package shop\n\nvar _ = missing\n"})
	l.expect("!./bad.go:3:9: undefined: missing", update...)
	writeFiles(t, app, map[string]string{"bad.go": "package shop\nimport \"log\"\nfunc init() { log.Fatal(\"no file\") }"})
	l.expect("!before it had loaded the module (exit status 1)", update...)
	writeFiles(t, app, map[string]string{"other/model/user.go": "package model\ntype User struct{ ID int }", "bad.go": `package shop
		import ( "example.org/app/model"; other "example.org/app/other/model"; "github.com/ramaworkshop/ramaworkshop/rama" )
		var _, _ = rama.ClassOf(model.User{}), rama.ClassOf(other.User{})`})
	l.expect("!have the same record name, model.User", update...)
	self, err := exec.LookPath("ramaworkshop")
	if err != nil {
		t.Fatal(err)
	}
	for _, c := range [][3]string{{"PATH", filepath.Dir(self), "!is not in PATH"}, {"GOOS", "plan9", "!the nodes run on"}} {
		old := os.Getenv(c[0])
		t.Setenv(c[0], c[1])
		l.expect(c[2], update...)
		t.Setenv(c[0], old)
	}
	l.expect("Instance 1:", "status", "Shop")
	checkOrder("eu")

	// Check that a node repairs its corrupt copy of the binary, and that a new node fetches the binary.
	l.expect("", "cluster", "kill", "node3")
	for _, file := range binaries("node3") {
		if err := errors.Join(os.Remove(file), os.WriteFile(file, []byte("corrupt"), 0o700)); err != nil {
			t.Fatal(err)
		}
	}
	l.expect("", "cluster", "up", "--nodes", "4")
	if !eventually(func() bool {
		out, _ := l.run("cluster", "logs", "node3", "--dir", l.dir)
		return strings.Contains(out, "the local copy does not match its checksum")
	}) {
		t.Fatal("node3 has not replaced its corrupt copy")
	}
	var out string
	if !eventually(func() bool { // retry, because scaling fails if a leader changes meanwhile
		out, err = l.run("scale", "--module", "Shop", "--workers", "2", "--dir", l.dir)
		return err == nil
	}) || len(binaries("node4")) != 1 {
		t.Fatalf("scale: %s, %v; node4 has %v", out, err, binaries("node4"))
	}
	checkOrder("eu")

	// Check that the module can be restored from a backup after the nodes' copies of its binary have been deleted.
	backups := t.TempDir()
	l.expect("Created backup", "backup", "Shop", "--to", backups)
	l.expect("Destroyed", "destroy", "Shop")
	for _, file := range binaries("node*") {
		if err := os.Remove(file); err != nil {
			t.Fatal(err)
		}
	}
	l.expect("Restored backup", "restore", "Shop", "--from", backups, "--replication-factor", "1", "--unset", "regoin",
		"--set", "region=us")
	checkOrder("us")

	// A compiled module also refuses damage, and tries its migration in a dry run.
	replaying := strings.NewReplacer(`Stream("orders")`, `Stream("again")`, "Retry: NoRetry", "StartFrom: Beginning",
		"(String, Long)", `(String, Migrated(Long, "tens", func(n int) int { return 10 * n }))`).Replace(nativeShop)
	writeFiles(t, app, map[string]string{"shop.go": replaying, "bad.go": "package shop\n"})
	l.expect("!records of *orders again", update...)
	l.expect("was tried on 2 stored values: 2 would change", append(update, "--dry-run", "--yes")...)
	checkOrder("us")

	// Update the module from compiled to interpreted and back, using a file in the workshop folder.
	writeFiles(t, l.dir, map[string]string{"shop/shop.go": workshopShop})
	update = []string{"deploy", "--action", "update", "--source", filepath.Join(l.dir, "shop", "shop.go")}
	l.expect("!*orders (Order) was the type shop.Order but is now missing", update...)
	writeFiles(t, l.dir, map[string]string{"shop/shop.go": strings.Replace(workshopShop, "setup.DeclareDepot(",
		`setup.ConfirmTypeChange("*orders", "Order"); setup.ConfirmTypeChange("*orders", "User"); setup.DeclareDepot(`, 1)})
	l.expect("!secret ABSENT is not set on node node", append(update, "--set", "secret=ABSENT")...)
	l.expect("!no such setting; did you mean hook?", append(update, "--unset", "hoook")...)
	checkOrder("us")
	l.expect("is running", append(update, "--unset", "hook")...)
	l.expect("us [secret SHOP_TOKEN]", "append", "Shop", "*orders", `Ping{"tea"}`)
	l.expect("is running", append(update, "--native", "--unset", "region")...)
	l.expect("none [secret SHOP_TOKEN]", "append", "Shop", "*orders", `Ping{"tea"}`)
	l.expect("is running", "deploy", "--action", "update", "--module", "Shop", "--set", "region=ap")
	l.expect("ap [secret SHOP_TOKEN]", "append", "Shop", "*orders", `Ping{"tea"}`)
	l.expect("Compiled for ", "status", "Shop")
	l.expect(fmt.Sprintln(sold), "select", "Shop", "$$sold", `Key("tea")`)

	logged := false
	for _, dir := range []string{filepath.Join(l.dir, ".cluster"), backups} {
		err = errors.Join(err, filepath.WalkDir(dir, func(path string, _ fs.DirEntry, _ error) error {
			text, _ := os.ReadFile(path) // ignore the error, because the running nodes may delete files
			if strings.Contains(string(text), "s3cret") {
				t.Errorf("%s contains the secret", path)
			}
			logged = logged || strings.Contains(string(text), "here; key [secret SHOP_TOKEN]")
			return nil
		}))
	}
	if err != nil || !logged {
		t.Errorf("no worker log has the module's output: %v", err)
	}
}

// expectPost sends a POST request to the first node, and checks the response against want.
func (l *learner) expectPost(path, body, want string) {
	l.Helper()
	c, err := local.At(l.dir)
	if err != nil {
		l.Fatal(err)
	}
	nodes, err := c.Nodes()
	if err != nil {
		l.Fatal(err)
	}
	r, err := http.Post("http://"+nodes[0].HTTP+path, "application/json", strings.NewReader(body))
	if err != nil {
		l.Fatal(err)
	}
	defer r.Body.Close()
	if got, err := io.ReadAll(r.Body); err != nil || strings.TrimSpace(string(got)) != want {
		l.Errorf("POST %s: %s, %v", path, got, err)
	}
}
