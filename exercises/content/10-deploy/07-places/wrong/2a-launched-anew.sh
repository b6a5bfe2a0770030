# finding: launched-anew
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 10-deploy/places --tasks 4 --threads 2 --workers 2
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
