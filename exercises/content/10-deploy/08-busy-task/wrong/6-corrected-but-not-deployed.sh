# finding: deploy-again
cp 10-deploy/busy-task/main.go right.txt
sed 's/HashBy("article")/Random/; /HashPartition/d' right.txt > 10-deploy/busy-task/main.go
ramaworkshop deploy --action update --source 10-deploy/busy-task --yes
ramaworkshop run 10-deploy/busy-task
mv right.txt 10-deploy/busy-task/main.go
