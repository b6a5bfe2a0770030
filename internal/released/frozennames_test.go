package released

import (
	"go/token"
	"os"
	"regexp"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// topLevelNames returns the top-level names of package rama in a listing.
func topLevelNames(listing string) map[string]bool {
	names := map[string]bool{}
	for _, m := range regexp.MustCompile(`(?m)^rama: \w+ ([A-Z]\w*)`).FindAllStringSubmatch(listing, -1) {
		names[m[1]] = true
	}
	return names
}

func readText(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

const changelog = "../../CHANGELOG.md"

// TestNamesAreFrozen checks that package rama has no top-level name that the latest release lacks.
func TestNamesAreFrozen(t *testing.T) {
	suite.OnlyMedium(t)
	t.Parallel()
	frozen := topLevelNames(readText(t, "testdata/"+latest().dir+"/names.txt"))
	for _, name := range sources(t)["rama"].Types.Scope().Names() {
		if token.IsExported(name) && !frozen[name] {
			t.Errorf("rama.%s is new, and breaks programs that declare this name: use a method, a field or a subpackage", name)
		}
	}
}

func TestManualListsReleases(t *testing.T) {
	for _, r := range releases() {
		heading := "## " + regexp.QuoteMeta(r.version) + ` \(\d{4}-\d\d-\d\d, ` + "`" + r.commit[:8] + "`"
		if !regexp.MustCompile(heading).MatchString(readText(t, changelog)) {
			t.Errorf("%s lacks a heading that matches %s", changelog, heading)
		}
	}
}
