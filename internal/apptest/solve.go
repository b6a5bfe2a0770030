package apptest

import (
	"regexp"
	"strings"
)

// SolveAnalytics makes the edits that the task of the exercise analytics asks for, unless the file has them.
func SolveAnalytics(main string) string {
	const gap, ops = "// 10. Count the command.", `"github.com/ramaworkshop/ramaworkshop/rama/ops"`
	if !strings.Contains(main, gap) {
		return main
	}
	return strings.NewReplacer(
		ops, `"github.com/ramaworkshop/ramaworkshop/rama/aggs"`+"\n\t"+ops,
		gap, `ops.TypeName("*command").Out("*kind"),
		ops.Quot(ops.NowMillis(), 60_000).Out("*minute"),
		HashPartition("*minute"),
		Compound("$$telemetry", M{"*minute": M{"*kind": aggs.Count()}}),`,
		"AfterThePause = NotAnswered", "AfterThePause = WhenCounted",
	).Replace(main)
}

// SolveFirstUpdate gives new users a location.
func SolveFirstUpdate(main string) string {
	const inMap, inPath = `"registrationID": "*`, `Path(Key("name")`
	return strings.NewReplacer(
		inMap, `"location": "somewhere", `+inMap,
		inPath, `Path(Key("location"), TermVal("somewhere")),`+"\n"+inPath,
	).Replace(main)
}

// SolvePlaces makes the edits that the task of the exercise places asks for, after those of SolveFirstUpdate.
func SolvePlaces(main string) string {
	for _, edit := range [][2]string{
		{`(?s)("\$\$profiles", MapSchema\(String, )(FixedKeys\{.*?\})`, `${1}Migrated($2, "places", withPlace)`},
		{`"location": String`, `"location": FixedKeys{"city": String, "country": String}`},
		{`"somewhere"`, `M{"city": "somewhere"}`},
		{`(LocalTransform\("\$\$profiles".*)"\*value"`, `Call(fieldValue, "*field", "*value").Out("*stored"), $1"*stored"`},
	} {
		main = regexp.MustCompile(edit[0]).ReplaceAllString(main, edit[1])
	}
	return main + `
func withPlace(profile map[any]any) any {
	if city, ok := profile["location"].(string); ok {
		profile["location"] = M{"city": city}
	}
	return profile
}

func fieldValue(field string, value any) any {
	if city, ok := value.(string); ok && field == "location" {
		return M{"city": city}
	}
	return value
}
`
}
