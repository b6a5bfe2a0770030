# finding: deploy-again
ramaworkshop destroy TodoAppModule
ramaworkshop deploy --action launch --source 06-todo-app/create-user --tasks 4 --threads 2 --workers 2
