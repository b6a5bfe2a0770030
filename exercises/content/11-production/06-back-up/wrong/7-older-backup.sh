# finding: alice-too-late
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from empty
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
