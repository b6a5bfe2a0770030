# finding: not-restored
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --replication-factor 3 --workers 1
