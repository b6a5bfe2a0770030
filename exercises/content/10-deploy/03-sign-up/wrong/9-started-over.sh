# finding: nothing-appended
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 06-todo-app/remove-list --tasks 4 --threads 2 --workers 2
