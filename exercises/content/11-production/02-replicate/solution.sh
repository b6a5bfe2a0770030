ramaworkshop cluster up --nodes 3
# Launch the app, unless it is deployed already.
ramaworkshop status TodoAppModule ||
  ramaworkshop deploy --action launch --source 06-todo-app/remove-list \
    --tasks 4 --threads 2 --workers 2
ramaworkshop scale --module TodoAppModule --replication-factor 3
ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "alice", Name: "Alice"}'
