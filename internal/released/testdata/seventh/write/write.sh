#!/usr/bin/env bash
# Writes the archives next to this directory. Run it in a checkout of commit d3ba64f2, with PROGRAM built from it.
#
#	write.sh PROGRAM
#
#	library.tar.gz   the data of an in-process cluster with the compiled modules of ../../sixth and ../wallet
#	node.tar.gz      a node with the same modules, interpreted, and the metadata that results from its Raft log; Audit's
#	                 microbatch topology is paused after 8 records
#	workshop.tar.gz  a workshop folder with a failed exercise and two edited samples
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") port=34050 server=
work=$(mktemp -d)
trap 'kill $server 2>/dev/null || true; wait; rm -rf $work' EXIT
go build -C "$release/../fourth/write" -o $work/fourth .
go build -C "$release/../sixth/write" -o $work/sixth .
go build -C "$release/write" -o $work/seventh .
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
./seventh library library
pack library library

"$program" list --dir workshop >/dev/null
echo "// edited" >>workshop/03-streams/mend-the-counts/main.go
"$program" check --dir workshop mend-the-counts >/dev/null || (($? == 1))
./seventh workshop workshop
pack workshop workshop

cp "$release/../fourth/stock/stock.go" "$release/../fifth/shapes/shapes.go" "$release/../fifth/bank/bank.go" .
cp "$release/../fifth/bank1/bank.go" bank1.go
mkdir wallet
cp "$release/wallet/wallet.go" wallet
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

store() { # FROM TO UNIT
	for id in $(seq $1 $2); do "$program" append Wallet '*in' "{\"id\": $id, \"amount\": $(($3 * id))}"; done
	for id in $(seq $1 $2); do prints "^$(($3 * id))$" select Wallet '$$batched' "Key($id)"; done
}
deploy launch wallet Dollars --tasks 2
store 1 12 1
deploy update wallet Widened
deploy update wallet Stuck
prints 'amount 7' status Wallet
store 13 20 100
"$program" status Wallet
stop
cp -r node1/node replayed
./fourth replay replayed >seventh.json
pack node node1 seventh.json
