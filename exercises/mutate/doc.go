// Package mutate tests graders by mutation. A mutant is an exercise's solution with one small mechanical change, such
// as a dropped partitioner. A grader kills a mutant by rejecting it. A mutant that passes is a survivor. A survivor
// reveals a gap in the grader, unless the exercise allows the change. In that case, the author records the mutant as
// equivalent.
//
// [Mutants] generates the mutants, using syntax alone. It mutates only the code that the learner has to write. A
// [Tester] grades the mutants and compares the outcomes with the exercise's [EquivalentFile].
//
// Mutant.Key contains no line number, so the keys in an [EquivalentFile] remain valid when other code changes.
package mutate
