# finding: other-id
sed "s/AddTodo{ListID: shopping,/AddTodo{ListID: NewUUID(),/" right.go > 10-deploy/shopping/main.go
ramaworkshop run 10-deploy/shopping
rm right.go
