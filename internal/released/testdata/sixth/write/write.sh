#!/usr/bin/env bash
# Writes the archives next to this directory. Run it in a checkout of commit a8be53bd, with PROGRAM built from it.
#
#	write.sh PROGRAM
#
#	library.tar.gz  the data of an in-process cluster with the compiled modules of ../../fifth and ../../fourth
#	node.tar.gz     a node with the same modules, interpreted, and the metadata that results from its Raft log; Audit's
#	                microbatch topology is paused after 8 records
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") port=34050 server=
work=$(mktemp -d)
trap 'kill $server 2>/dev/null || true; wait; rm -rf $work' EXIT
go build -C "$release/../fourth/write" -o $work/fourth .
go build -C "$release/write" -o $work/sixth .
cd $work
export HOME=$work RAMAWORKSHOP_TLS_DIR=$work/tls RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 2))

pack() { tar --sort=name --owner=0 --group=0 --numeric-owner --exclude logs -c "${@:2}" | gzip -9n >"$release/$1.tar.gz"; }
prints() { # PATTERN ARGUMENT...: repeats a command until its output matches
	for _ in $(seq 120); do
		grep -q "$1" <<<"$("$program" "${@:2}" 2>&1)" && return
		sleep 1
	done
	echo "timed out: $*" >&2
	exit 1
}
stop() { kill $server && { wait || true; } && server=; }
deploy() { "$program" deploy --action "$1" --source "$2" --module "${@:3}"; }

./fourth library library
./sixth library
pack library library

cp "$release/../fourth/stock/stock.go" "$release/../fifth/shapes/shapes.go" "$release/../fifth/bank/bank.go" .
cp "$release/../fifth/bank1/bank.go" bank1.go
"$program" tls init --tls-dir tls
"$program" serve --name node1 --data node1 --bind 127.0.0.1:$((port + 1)) --rpc 127.0.0.1:$((port + 2)) \
	--http 127.0.0.1:$((port + 3)) --worker-ports $((port + 4))-$((port + 19)) --bootstrap-expect 1 >node1.log 2>&1 &
server=$!
prints "node1 .*alive" nodes
deploy launch stock.go Original --tasks 4
deploy launch shapes.go Shapes --tasks 4
deploy launch bank1.go Bank --tasks 2
for n in $(seq 8); do
	"$program" append Stock '*in' "Shipment{NthDelivery($n).Slot, $n}"
	"$program" append Shapes '*orders' "NthOrder($n)"
	"$program" append Bank '*accounts' "Account{$n, $n}"
	prints "^$n$" select Bank '$$batched' "Key($n, \"dollars\")"
done
deploy update bank.go Stuck
deploy update stock.go Stock
deploy launch stock.go Audit --tasks 2
prints '^432$' select Audit '$$batched' 'Key("sum")'
"$program" pause-topology Audit microbatch
for n in $(seq 9 12); do "$program" append Stock '*in' "NthDelivery($n)"; done
prints '^936$' select Audit '$$streamed' 'Key("sum")'
prints 'account 7' status Bank
"$program" status Bank
stop
cp -r node1/node replayed
./fourth replay replayed >sixth.json
pack node node1 sixth.json
