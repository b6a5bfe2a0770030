package lint

import (
	"os/exec"
	"slices"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// slowPackages lists packages that ramaworkshop must not depend on. Each would add several percent to the time of the
// first build.
var slowPackages = []struct{ path, instead string }{
	{"github.com/redis/go-redis", "github.com/gomodule/redigo"},
	{"github.com/jackc/pgx/v5/pgtype", "only pgproto3, because pgx and pgconn import pgtype"},
}

func TestNoSlowDependencies(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", module+"cmd/ramaworkshop").CombinedOutput()
	linked := strings.Fields(string(out))
	if err != nil || !slices.Contains(linked, module+"bench") {
		t.Fatalf("cannot list the command's dependencies: %v\n%s", err, out)
	}
	if slices.Contains(linked, module+"internal/suite") {
		t.Error("the command depends on internal/suite, which is only for tests")
	}
	for _, slow := range slowPackages {
		if i := slices.IndexFunc(linked, func(pkg string) bool { return below(pkg, slow.path) }); i >= 0 {
			t.Errorf("the command depends on %s, which is slow to compile: use %s", linked[i], slow.instead)
		}
	}
}
