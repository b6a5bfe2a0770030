# finding: other-profile-name
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "alice", "alice"}'
ramaworkshop append TodoAppModule '*userDepot' 'EditProfileField{"alice", "location", "Oslo"}'
