# finding: no-own-module
# Restore the state that the earlier exercises left.
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
ramaworkshop append TodoAppModule '*userDepot' 'EditProfileField{"alice", "location", "Oslo"}'
ramaworkshop deploy --action update --source 10-deploy/places
ramaworkshop scale --module TodoAppModule --threads 4 --workers 3
