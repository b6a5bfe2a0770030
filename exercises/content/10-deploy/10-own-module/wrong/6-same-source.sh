# finding: same-source
ramaworkshop deploy --action update --source 10-deploy/own-module
