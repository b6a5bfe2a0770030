package exercises

import "testing"

func TestDescribeFinding(t *testing.T) {
	e := &Exercise{Grader: []byte(`package main
func f() (string, string) {
	k.Fail("values", "%s. The count of %q is "+"50%% too high. Run:%s", what, key, command)
	k.Fail("twice", "One cause.")
	k.Fail("twice", "Another cause.")
	k.Fail("fragment", "is missing.")
	t.Require(brief, "calls can overlap", "race").Overlap(a, b)
	return "returned", fmt.Sprintf("Task %d is idle.", n)
}`)}
	e.findings = e.findingMessages
	for code, want := range map[string]string{
		"values": "The count of … is 50% too high.", "returned": "Task … is idle.", "twice": "", "fragment": "", "": "",
		"race":    `The check "calls can overlap" fails.`,
		"compile": "The code does not compile.", "over-budget-rows-read": "The design exceeds its budget for rows read.",
	} {
		if got := e.DescribeFinding(code); got != want {
			t.Errorf("%s: got %q, want %q", code, got, want)
		}
	}
}
