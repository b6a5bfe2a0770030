# finding: deploy-again
cp 10-deploy/places/main.go right.txt
sed 's/ok && field == "location"/ok/' right.txt > 10-deploy/places/main.go
ramaworkshop deploy --action update --source 10-deploy/places
mv right.txt 10-deploy/places/main.go
