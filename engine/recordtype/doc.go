// Package recordtype compares the record types in stored data with the Go types of a module's code.
//
// A [Fact] is one observation about stored records, such as "the field cents of an Account has held a Long". Each
// partition has a [Tracker], which stores a fact in the same batch as the first row that it applies to. The number of
// facts depends on the types, and not on the number of rows. A fact outlives deleted rows, until a migration has
// visited all rows.
//
// A [Catalog] describes the Go types of one version of a module. A [Check] reports the facts that the previous catalog
// handled and the new one does not. Unchanged code is therefore never refused, whatever clients have appended.
package recordtype
