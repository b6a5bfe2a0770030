# finding: no-alice
ramaworkshop deploy --action launch --source 06-todo-app/remove-list \
  --tasks 4 --threads 2 --workers 2 --replication-factor 3
