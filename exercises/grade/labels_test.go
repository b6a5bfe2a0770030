package grade

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/google/uuid"
)

func TestFindingsUseTheNamesOfIDs(t *testing.T) {
	home, other := uuid.UUID{1}, uuid.UUID{2}
	for text, want := range map[string]string{
		fmt.Sprintf(`at %s "items"`, home):  `at home "items"`,
		fmt.Sprintf("[%s %s]", other, home): fmt.Sprintf("[%s home]", other),
		fmt.Sprintf("the string %q", home):  fmt.Sprintf("the string %q", home),
	} {
		r := Run(t.Context(), func(t *T) {
			t.NameID(home, "home")
			t.NoError("it runs", errors.New(text))
		}, Options{})
		if got := r.Checks[0].Finding; !strings.Contains(got, want) {
			t.Errorf("the finding %q lacks %q", got, want)
		}
	}
}
