# finding: backup-too-late
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "frank", "Frank"}'
ramaworkshop backup TodoAppModule --to late
ramaworkshop destroy TodoAppModule
ramaworkshop restore TodoAppModule --from late
