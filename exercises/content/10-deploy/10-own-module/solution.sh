ramaworkshop deploy --action launch --source 10-deploy/own-module \
  --tasks 4 --threads 2 --workers 2
ramaworkshop append Visits '*visits' '"alice"'
ramaworkshop select Visits '$$visits' 'Key("alice")'
# Change the module in your editor. This example renames a variable.
sed -i.bak 's/"\*who"/"*visitor"/g' 10-deploy/own-module/main.go
ramaworkshop deploy --action update --source 10-deploy/own-module
