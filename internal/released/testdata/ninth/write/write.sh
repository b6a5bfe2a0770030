#!/usr/bin/env bash
# Writes the archives next to this directory. Run it in the root of a checkout of commit 566b8fc6, with PROGRAM built
# from it.
#
#	write.sh PROGRAM
#
# node.tar.gz has a node whose Raft log records the instance that an update replaces, and the resulting metadata.
#
# workshop.tar.gz is a workshop folder with assembled to-do apps:
#
#	create-user         passed, with a handler that calls a function in a second file
#	edit-profile-field  skipped, so later files have the reference solution's handler
#	edit-todo           edited next, so only its stored start has the handler of create-list
#	create-list         passed
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") content=$PWD/exercises/content/06-todo-app
work=$(mktemp -d) port=34090 server=
trap 'kill $server 2>/dev/null || true; wait; rm -rf "$work"' EXIT
go build -o "$work/fourth" ./internal/released/testdata/fourth/write
cd "$work"
export HOME=$work
app=workshop/06-todo-app

pack() { tar --sort=name --owner=0 --group=0 --numeric-owner --exclude logs -c "${@:2}" | gzip -9n >"$release/$1.tar.gz"; }
run() { "$program" --dir workshop "$@"; }

run list >/dev/null
tail -n +3 "$content/01-create-user/solution.go" |
	sed 's/ops.IsNil("\*since")/Call(isFree, "*since")/' >$app/create-user/main.go
printf 'package main\n\nfunc isFree(since any) bool { return since == nil }\n' >$app/create-user/names.go
run check create-user
run skip edit-profile-field

echo "// my draft" >>$app/edit-todo/main.go

sed -n '/On(CreateList{}/,/^\t\t),/p' "$content/03-create-list/solution.go" |
	sed 's/HashPartition("\*username")/ops.Identity("*username").Out("*founder"), HashPartition("*founder")/' >handler
sed -i -e '/On(CreateList{}/{r handler' -e 'd}' $app/create-list/main.go
run check create-list
pack workshop workshop

export RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 2))
"$program" serve --name node1 --data node1 --bind 127.0.0.1:$((port + 1)) --rpc $RAMAWORKSHOP_CLUSTER \
	--http 127.0.0.1:$((port + 3)) --worker-ports $((port + 4))-$((port + 19)) --bootstrap-expect 1 >node1.log 2>&1 &
server=$!
until grep -q "node1 .*leader" <<<"$("$program" nodes 2>&1)"; do
	kill -0 $server
	sleep 1
done
"$program" deploy --action launch --source $app/create-user --tasks 2
"$program" deploy --action update --source $app/create-list
kill $server
wait
server=
cp -r node1/node replayed
./fourth replay replayed >ninth.json
pack node node1 ninth.json
