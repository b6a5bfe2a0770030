#!/usr/bin/env bash
# Writes the archives next to this directory. Run it in a checkout of commit 319e0b17, with PROGRAM built from it.
#
#	write.sh PROGRAM
#
#	library.tar.gz   the data of an in-process cluster with the compiled modules of ../stock
#	node.tar.gz      a node with the same modules, interpreted; Audit's microbatch topology is paused after 8 records
#	metadata.tar.gz  that node's Raft log after two more nodes joined, and a worker and a replica were damaged;
#	                 the metadata that results from this log, and from the logs of earlier releases
#	class.tar.gz     the state of a workshop folder that shares its progress, and the shared directory
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") port=23050 nodes=()
work=/tmp/ramaworkshop-released # reports of damage and the settings for sharing contain this path
mkdir $work
trap 'kill "${nodes[@]}" 2>/dev/null || true; wait; rm -rf $work' EXIT
go build -C "$release/write" -o $work/write .
cd $work
export HOME=$work RAMAWORKSHOP_TLS_DIR=$work/tls RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 4))

pack() { tar --sort=name --owner=0 --group=0 --numeric-owner --exclude logs -c "${@:2}" | gzip -9n >"$release/$1.tar.gz"; }
prints() { # PATTERN ARGUMENT...: repeats a command until its output matches
	for _ in $(seq 120); do
		grep -q "$1" <<<"$("$program" "${@:2}" 2>&1)" && return
		sleep 1
	done
	echo "timed out: $*" >&2
	exit 1
}
start() { # N FLAG...
	"$program" serve --name "node$1" --data "node$1" --bind "127.0.0.1:$((port + $1))" --rpc "127.0.0.1:$((port + 3 + $1))" \
		--http "127.0.0.1:$((port + 6 + $1))" "${@:2}" >"node$1.log" 2>&1 &
	nodes+=($!)
	prints "node$1 .*alive" nodes
}
stop() { kill "${nodes[@]}" && wait && nodes=(); }
running() { prints '"condition": "running"' status "$1" --json; }
damage() { for file; do printf damaged | dd of="$file" bs=1 seek=20 conv=notrunc status=none; done; }

./write library library
pack library library

mkdir class
"$program" --dir workshop skip predict-tasks
"$program" --dir workshop check first-module || [ $? = 1 ]
"$program" --dir workshop progress share --name Learner class
pack class class workshop/.ramaworkshop/*.json

cp "$release/stock/stock.go" "$release/../second/ledger/ledger.go" .
"$program" tls init --tls-dir tls
start 1 --bootstrap-expect 1
"$program" deploy --action launch --source stock.go --module Original --tasks 4
for n in $(seq 8); do "$program" append Stock '*in' "Shipment{NthDelivery($n).Slot, $n}"; done
"$program" deploy --action update --source stock.go --module Stock
"$program" deploy --action launch --source stock.go --module Audit --tasks 2
prints '^432$' select Audit '$$batched' 'Key("sum")'
"$program" pause-topology Audit microbatch
for n in $(seq 9 12); do "$program" append Stock '*in' "NthDelivery($n)"; done
prints '^936$' select Audit '$$streamed' 'Key("sum")'
stop
pack node node1

start 1
for n in 2 3; do start $n --join 127.0.0.1:$((port + 1)); done
"$program" deploy --action launch --source ledger.go --tasks 1 --replication-factor 3
running Ledger
running Stock
damage node1/modules/*/0/MANIFEST-* node2/modules/*/0.*/MANIFEST-*
"$program" verify Stock || [ $? = 1 ]
"$program" verify Ledger || [ $? = 1 ]
prints damaged status Stock
until "$program" verify Ledger; do sleep 1; done
stop
mkdir fourth
cp -r node1 fourth
for earlier in second third; do
	mkdir $earlier
	tar -xzf "$release/../$earlier/killed.tar.gz" -C $earlier
done
for name in second third fourth; do ./write replay $name/node1/node >$name.json; done
pack metadata node1/node second.json third.json fourth.json
