# finding: nameless-profile
ramaworkshop append TodoAppModule '*listDepot' 'CreateList{NewUUID(), "alice", "Trip"}'
