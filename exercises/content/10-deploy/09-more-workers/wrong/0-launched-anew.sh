# finding: launched-anew
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 4 --workers 3
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "Alice"}'
