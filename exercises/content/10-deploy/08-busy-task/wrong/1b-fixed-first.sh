# finding: never-hot
ramaworkshop destroy Reads
ramaworkshop deploy --action launch --source 10-deploy/busy-task --tasks 4 --threads 2 --workers 2
ramaworkshop run 10-deploy/busy-task
