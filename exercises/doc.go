// Package exercises holds the exercises of the workshop and grades them.
//
// An exercise is a folder, 03-streams/01-wrong-counts:
//
//	exercise.md   the title as a heading, the task, and "## Hint" sections, from a nudge to the
//	              shape of the code
//	start.go      what the learner begins with: it compiles, and is not yet right; an exercise
//	              without it goes on with the file of the one before it in its chapter, as the
//	              learner passed that, or else with the solution of that
//	solution.go   a right answer
//	right/*.diff  other correct answers, which must also pass; each is the output of
//	              diff -u solution.go answer.go, and the line numbers are optional
//	right/*.go    other correct answers as whole files, for those that share little with the solution
//	grader.go     func Grade(t *grade.T)
//	workload.go   optional: func Workload(w *grade.Workload), the scenario of the cost report
//	costly/*.diff correct answers that waste something; each must pass, and get the note that its first line names:
//	              "# note: CODE". They can be whole files, too: costly/*.go, with "// note: CODE"
//	equivalent.txt  optional: mutants of the solution that the task allows; see package mutate
//	wrong/*.diff  wrong answers, as changes of the solution; the first line of each, "# finding: CODE", names the
//	              finding that it has to get, and what follows is as diff -u solution.go wrong.go prints it
//	wrong/*.go    wrong answers that are written out, with "// finding: CODE" in the first line
//
// A diff that starts with "--- right/NAME.go" changes that file instead of the solution.
//
// An exercise may be done in a shell, on the cluster of the learner's folder, and is graded by looking at that
// (grade.T.Deployed). Then it also has
//
//	solution.sh   the commands to type, in the learner's folder; solution.go is what their file is then
//	wrong/*.sh    commands that lead to something wrong, with "# finding: CODE" in the first line; each goes on from
//	              where the one before it left the cluster, and the solution from the last
//
// A hint can name the checks and finding codes that it helps with, in a comment below its heading:
//
//	## Hint
//	<!-- for: CountOf, nil-for-zero -->
//
// A check is named by its first words. Hints for a failing check are shown first (Exercise.NextHint).
//
// An exercise that goes on with the file of one in another chapter names it below its title: <!-- continues: name -->.
//
// Go files of the chapter's folder itself are part of the grader of each of its exercises.
//
// program.Grader runs a learner's file in a child process. Proof.Check verifies for every exercise that the solution
// passes, that the start file does not, and that each wrong answer gets its finding.
package exercises
