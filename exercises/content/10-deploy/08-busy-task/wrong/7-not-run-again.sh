# finding: not-run-again
ramaworkshop deploy --action update --source 10-deploy/busy-task
