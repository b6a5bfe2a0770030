# finding: nobody-new
ramaworkshop deploy --action update --source 10-deploy/first-update
