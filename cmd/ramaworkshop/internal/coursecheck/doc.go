// Package coursecheck finds problems in a course for its author, without running any program.
//
// A [Checker] proofreads the texts, type-checks solutions and graders, and selects the exercises that are complete
// enough to grade. The command "author check" then grades those exercises.
//
// A problem in one exercise does not stop the check of the others. Positions refer to the author's files, not to the
// files that a learner receives.
package coursecheck
