// Package workshop keeps a learner's folder: the files that they edit, their progress, and
// earlier versions of both.
//
//	ramaworkshop/
//	  go.mod                       so that an editor knows the DSL, without a network
//	  03-streams/wrong-counts/main.go
//	  03-streams/wrong-counts/README.md
//	  .ramaworkshop/progress.json  what is passed, by exercise
//	  .ramaworkshop/settings.json  the route, the solutions that are held back, the learner's name
//	  .ramaworkshop/history/       every version of a file that was graded or reset
//	  .ramaworkshop/stubs/         the DSL's declarations
//
// Nothing that a learner wrote is ever lost: files that they have edited are not overwritten, a reset
// keeps what it replaces, and a progress file that cannot be read is put aside.
package workshop
