# finding: deploy-again
cp 10-deploy/first-update/main.go right.txt
sed 's/If(ops.IsNil("\*since"),/LocalTransform("$$profiles", Key("*username", "location"), TermVal("somewhere")), &/' \
  right.txt > 10-deploy/first-update/main.go
ramaworkshop deploy --action update --source 10-deploy/first-update
ramaworkshop append TodoAppModule '*userDepot' 'CreateUser{NewUUID(), "erin", "Erin"}'
mv right.txt 10-deploy/first-update/main.go
