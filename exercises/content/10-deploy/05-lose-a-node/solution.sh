# This shows which nodes run the workers. In this example, one of them is node2.
ramaworkshop status TodoAppModule
ramaworkshop cluster kill node2
ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "bob", Name: "Bob"}'&
ramaworkshop append TodoAppModule '*userDepot' \
'CreateUser{RegistrationID: NewUUID(), Username: "carol", Name: "Carol"}'&
sleep 3 # one append returns, and the other waits
ramaworkshop cluster start node2
wait
