package merge_test

import (
	"os"
	"regexp"
	"strings"
	"testing"

	"github.com/ramaworkshop/ramaworkshop/internal/apptest/learner"
	"github.com/ramaworkshop/ramaworkshop/internal/suite"
)

// withReference returns text with the course's handler of exercise i.
func withReference(l *learner.Learner, text string, i int) string {
	own, _ := learner.Clause(text, l.Chain[i].Handler)
	reference, _ := learner.Clause(l.Solution(i), l.Chain[i].Handler)
	return strings.Replace(text, own, reference, 1)
}

func exactly(text string) string { return "^" + regexp.QuoteMeta(text) + "$" }

// inMediumSuite runs a variant of a scenario.
func inMediumSuite(t *testing.T, name string, run func(l *learner.Learner)) {
	t.Run(name, func(t *testing.T) {
		suite.OnlyMedium(t)
		t.Parallel()
		run(learner.New(t))
	})
}

const ownLine = `Let(1).Out("*myField")`

func passTwoOwnHandlers(l *learner.Learner) {
	l.Pass(0, l.Answer(0, "*since", "*myFirst"))
	l.Pass(1, withStatement(l.Answer(1), "EditProfileField", ownLine))
}

func TestReplacedHandlersStayReplaced(t *testing.T) {
	t.Parallel()
	const both = "This app now has the course's version of `CreateUser`, `EditProfileField`. " +
		"Your code is in `06-todo-app/edit-profile-field/main.go`."
	l := learner.New(t)
	passTwoOwnHandlers(l)
	l.Pass(2, withReference(l, withReference(l, l.Answer(2), 0), 1))
	l.Has(3, true, l.Main(2))
	l.Says("create-list", exactly(both+`
Some of your lines:
    LocalSelect("$$profiles", Key("*username", "createdAtMillis")).Out("*myFirst"),
    If(ops.IsNil("*myFirst"),
    `+ownLine+","))
	l.Says("share-list", exactly(both))
	l.Says("edit-profile-field", "^$")

	inMediumSuite(t, "a pasted solution, and one handler copied back", func(l *learner.Learner) {
		passTwoOwnHandlers(l)
		l.Pass(2, l.Solution(2))
		l.Pass(3, l.Answer(3))
		l.Says("places", exactly(both))
		l.Pass(4, l.Answer(4, "*since", "*myFirst"))
		l.Says("places", "version of `EditProfileField`. Your")
		l.Says("share-list", exactly(both))
	})
	inMediumSuite(t, "reformatted, and the earlier files are reset", func(l *learner.Learner) {
		passTwoOwnHandlers(l)
		l.Pass(2, l.Solution(2, "\t", " ", "\n", "\r\n", ").Else(", ").Else( // taken"))
		l.Must(l.Folder.Reset(l.Chain[0]))
		l.Write(1, l.Main(1)+"func unfinished(")
		l.Says("share-list", "`CreateUser`, `EditProfileField`. Your code is in `.ramaworkshop/")
		checkDropped(l, 3, "*myFirst")
		checkDropped(l, 3, ownLine)
		l.Must(os.RemoveAll(l.Folder.Dir + "/.ramaworkshop/history"))
		l.Says("share-list", "^$")
	})
	inMediumSuite(t, "in the handler's own exercise", func(l *learner.Learner) {
		l.Pass(0, l.Answer(0, "*since", "*myFirst"))
		l.Pass(0, l.Solution(0))
		l.Has(1, false, "*myFirst")
		l.Says("create-user", "^$")
		l.Says("edit-profile-field", "^$")
	})
}

func TestRemovedDeclarationsAreNamed(t *testing.T) {
	t.Parallel()
	const (
		module = "var TodoAppModule"
		state  = `s.DeclarePState("$$lists"`
		audit  = `s.DeclarePState("$$audit", MapSchema(String, Long));`
	)
	for name, c := range map[string]struct{ old, added, text string }{
		"limit":           {module, "const (\nlimit = 10\n)\n", "limit = 10"},
		"SetDue":          {module, "type SetDue struct{ Due string }\n", "SetDue"},
		"TodoItem.String": {module, "func (TodoItem) String() string { return `` }\n", "String()"},
		"TodoItem.Urgent": {"Completed bool", "Urgent, ", "Urgent"},
		`"touched"`:       {profileKeys, `"touched": Long, `, "touched"},
		`"$$audit"`:       {state, audit, "$$audit"},
	} {
		inMediumSuite(t, name, func(l *learner.Learner) {
			l.Pass(7, l.Solution(7, c.old, c.added+c.old))
			l.Pass(removeList, l.Solution(removeList))
			l.Says("places", exactly("This app no longer has `"+name+"`. "+
				"Your code is in `06-todo-app/delete-todo/main.go`."))
			checkDropped(l, places, c.text)
		})
	}
}

func TestDeletedPrintGetsNoNotice(t *testing.T) {
	t.Parallel()
	const debug = `ops.Println("DEBUG")`
	withoutPrint := func(text string) string { return strings.ReplaceAll(text, debug+",", "") }
	check := func(l *learner.Learner) {
		l.Has(places, false, "DEBUG")
		for _, e := range l.Chain {
			l.Says(e.ID, "^$")
		}
	}
	l := learner.New(t)
	l.Pass(0, withStatement(l.Answer(0, "*since", "*mine"), "CreateUser", debug))
	l.Pass(1, withoutPrint(l.Answer(1)))
	check(l)

	inMediumSuite(t, "the rest of the exercise's handler is the solution", func(l *learner.Learner) {
		l.Pass(0, withStatement(l.Answer(0), "CreateUser", debug))
		l.Pass(0, withoutPrint(l.Main(0)))
		check(l)
	})
	inMediumSuite(t, "the rest of an earlier handler is the solution", func(l *learner.Learner) {
		l.Pass(0, withStatement(l.Answer(0), "CreateUser", debug))
		l.Pass(1, withoutPrint(l.Answer(1)))
		check(l)
	})
	inMediumSuite(t, "as the last argument, without a comma", func(l *learner.Learner) {
		answer := l.Answer(0)
		whole, _ := learner.Clause(answer, "CreateUser")
		l.Pass(0, strings.Replace(answer, whole, strings.TrimSuffix(whole, ")")+debug+")", 1))
		l.Has(1, true, "DEBUG")
		l.Pass(0, answer)
		check(l)
	})
	inMediumSuite(t, "through Call", func(l *learner.Learner) {
		const call = `Call(fmt.Println, "DEBUG")`
		l.Pass(0, withStatement(l.Answer(0), "CreateUser", call))
		l.Pass(1, strings.ReplaceAll(l.Answer(1), call+",", ""))
		check(l)
	})
	inMediumSuite(t, "with a blank variable, while a type is renamed", func(l *learner.Learner) {
		l.Pass(0, l.Answer(0)+"var _ = `DEBUG`\n\ntype Old struct{ X int }\n")
		l.Pass(1, l.Solution(1)+"type New struct{ X int }\n")
		check(l)
	})
	inMediumSuite(t, "from a helper that moves to another file", func(l *learner.Learner) {
		const helper = "func limit() int { println(`DEBUG`); return 10 }"
		l.Pass(0, l.Answer(0)+helper)
		l.Pass(1, l.Solution(1), helperFile("func limit() int { return 10 }"))
		check(l)
	})
	inMediumSuite(t, "back to an earlier version, after a skip", func(l *learner.Learner) {
		l.Pass(0, l.Answer(0, "*since", "*mine"))
		l.Pass(0, withStatement(l.Main(0), "CreateUser", debug))
		l.Must(l.Folder.Skip(l.Chain[1]))
		l.Pass(2, withoutPrint(l.Answer(2)))
		check(l)
	})
}

func TestUnmergedRevisionIsInItsVerdict(t *testing.T) {
	t.Parallel()
	unmerged := func(label, later string) string {
		return regexp.QuoteMeta("Your change to `" + label + "` could not be merged with your " +
			"answer to `" + later + "`, so the exercises after that one do not have it. " +
			"It remains in `06-todo-app/create-user/`.")
	}
	l := learner.New(t)
	l.Pass(0, l.Answer(0))
	l.Pass(1, l.Answer(1, "*since", "*created"))
	l.Says("create-user", "^$")
	l.Pass(0, l.Answer(0, "*since", "*revised"))
	l.Has(2, false, "*revised")
	l.Says("create-user", "^"+unmerged("CreateUser", "edit-profile-field")+"$")
	l.Pass(1, l.Answer(1, "*created", "*revised"))
	l.Says("create-user", "^$")

	inMediumSuite(t, "a conflict three exercises later", func(l *learner.Learner) {
		l.Pass(0, l.Answer(0))
		l.Pass(1, l.Answer(1))
		l.Pass(3, l.Answer(3, "*since", "*created"))
		l.Pass(0, l.Answer(0, "*since", "*revised")+"\nfunc carried() {}\n")
		l.Has(4, true, "func carried")
		l.Says("create-user", "^"+unmerged("CreateUser", "share-list")+"$")
		l.Must(l.Folder.Reset(l.Chain[0]))
		l.Says("create-user", "^$")
	})
	inMediumSuite(t, "a deletion that breaks a later answer", func(l *learner.Learner) {
		l.Pass(0, l.Solution(0, profileKeys, profileKeys+` "touched": Long,`))
		l.Pass(1, withStatement(l.Answer(1), "EditProfileField", touchUser))
		l.Pass(0, l.Solution(0))
		l.Has(2, true, `"touched": Long`)
		l.Says("create-user", unmerged("$$profiles", "edit-profile-field"))
	})
	inMediumSuite(t, "no conflict", func(l *learner.Learner) {
		l.Pass(0, l.Answer(0))
		l.Pass(1, l.Answer(1, "already exists\"", "already\" + \" exists\""))
		l.Pass(0, l.Answer(0, "*since", "*revised"))
		l.Has(2, true, "*revised")
		l.Says("create-user", "^$")
	})
}

// TestEqualHelperDoesNotHideALoss deletes a helper whose body equals that of a later one.
func TestEqualHelperDoesNotHideALoss(t *testing.T) {
	t.Parallel()
	l := learner.New(t)
	l.Pass(0, l.Answer(0)+"func first() int { return 1 }\n")
	l.Pass(1, l.Answer(1)+"func second() int { return 1 }\n")
	l.Pass(0, l.Solution(0))
	l.Says("create-list", "no longer has `first`\\.")
}
