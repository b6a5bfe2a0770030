# finding: other-numbers
ramaworkshop destroy Reads
ramaworkshop deploy --action launch --system-module monitoring
ramaworkshop deploy --action launch --source 10-deploy/busy-task
