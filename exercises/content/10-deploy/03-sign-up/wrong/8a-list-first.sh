# finding: nameless-profile
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2
ramaworkshop append TodoAppModule '*listDepot' 'CreateList{NewUUID(), "alice", "Trip"}'
