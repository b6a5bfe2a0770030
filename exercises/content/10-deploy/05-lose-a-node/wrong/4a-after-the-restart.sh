# finding: no-outage
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "bob", "Bob"}'
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "carol", "Carol"}'
