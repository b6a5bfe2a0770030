# finding: no-own-module
# Restore the app, as the earlier exercises left it.
ramaworkshop deploy --action launch --source 10-deploy/places --tasks 4 --threads 4 --workers 3
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
ramaworkshop status TodoAppModule
