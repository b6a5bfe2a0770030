// # DSL reference
//
// The DSL reference defines every name in this package and its subpackages, with an example and the equivalents in
// Rama's Clojure and Java APIs. It is docs/reference/dsl.md in the repository. To read one entry in a terminal, run:
//
//	ramaworkshop help LocalTransform
//
// # Error types
//
// After a failed append, [Depot.Stored] reports whether the record is in the depot. The error types are aliases, so
// their own documentation does not show their fields:
//
//   - [TopologyError]: Topology, At (the statement's position), Text, Cause, Schema
//   - [SchemaError]: Path, Want, Got
//   - [DefinitionError]: At, Reason
//   - [UnboundVarError]: Name, Nearest, At, Why
//   - [ConvertError]: Path, Reason
//   - [UpdateError]: Object, At, Was, Want, Do (the suggested fix)
package rama
