#!/usr/bin/env bash
# Writes the archive next to this directory. Run it in a checkout of commit fa4b0081, with PROGRAM built from it.
#
#	write.sh PROGRAM
#
#	node.tar.gz  node1, with the module of ../../seventh/wallet, and the metadata that results from its Raft log; node2,
#	             a supervisor that was removed
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") port=34100
work=$(mktemp -d)
trap 'kill $(jobs -p) 2>/dev/null || true; wait; rm -rf $work' EXIT
go build -C "$release/../fourth/write" -o $work/fourth .
cd $work
export HOME=$work RAMAWORKSHOP_TLS_DIR=$work/tls RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 22))

prints() { # PATTERN ARGUMENT...: repeats a command until its output matches
	for _ in $(seq 120); do
		grep -q "$1" <<<"$("$program" "${@:2}" 2>&1)" && return
		sleep 1
	done
	echo "timed out: $*" >&2
	exit 1
}
serve() { # NUMBER FLAG...
	local first=$((port + 20 * $1))
	"$program" serve --name node$1 --data node$1 --bind 127.0.0.1:$((first + 1)) --rpc 127.0.0.1:$((first + 2)) \
		--http 127.0.0.1:$((first + 3)) --worker-ports $((first + 4))-$((first + 19)) "${@:2}" >node$1.log 2>&1 &
	servers[$1]=$!
	prints "node$1 .*alive" nodes
}
stop() { kill ${servers[$1]} && { wait ${servers[$1]} || true; }; }
deploy() { "$program" deploy --action "$1" --source wallet --module "${@:2}" </dev/null; }
store() { # FROM TO UNIT
	for id in $(seq $1 $2); do "$program" append Wallet '*in' "{\"id\": $id, \"amount\": $(($3 * id))}"; done
	for id in $(seq $1 $2); do prints "^$(($3 * id))$" select Wallet '$$batched' "Key($id)"; done
}

cp -r "$release/../seventh/wallet" .
"$program" tls init --tls-dir tls
serve 1 --bootstrap-expect 1
deploy launch Dollars --tasks 2
store 1 12 1
deploy update Widened
deploy update Stuck
prints 'amount 7' status Wallet
store 13 20 100

serve 2 --roles supervisor --join 127.0.0.1:$((port + 21))
stop 2
prints 'node2 .*\(left\|failed\)' nodes
"$program" node remove node2
stop 1
cp -r node1/node replayed
./fourth replay replayed >eighth.json
grep -q removed_nodes eighth.json
tar --sort=name --owner=0 --group=0 --numeric-owner --exclude logs -c node1 node2 eighth.json | gzip -9n >"$release/node.tar.gz"
