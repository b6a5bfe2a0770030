# finding: alice-too-late
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
