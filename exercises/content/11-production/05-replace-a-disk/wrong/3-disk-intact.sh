# finding: nothing-replaced
ramaworkshop cluster start node3
