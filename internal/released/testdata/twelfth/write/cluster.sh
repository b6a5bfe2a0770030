#!/usr/bin/env bash
# Writes two archives next to this directory. PROGRAM is ramaworkshop built from commit 71d8b994.
#
#	cluster.sh PROGRAM
#
# stopped.tar.gz has three nodes that were stopped together, with these modules:
#
#	Ledger      replication factor 3; 60 payments, of which its paused microbatch topology has processed 40
#	Tally       unreplicated, on three workers; the numbers 1 to 20, of which its paused microbatch topology has 12
#	Monitoring  the nodes' series, and the series "archived" with the value 7
#
# saved.tar.gz has a backup and exports of Ledger, made just before the nodes were stopped.
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") port=34120
work=$(mktemp -d)
nodes=()
trap 'kill "${nodes[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
mkdir tokens
cp "$release/../second/ledger/ledger.go" "$release/tally/tally.go" .

export HOME=$work RAMAWORKSHOP_TLS_DIR=$work/tls RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 4))
eventually() {
	for _ in $(seq 300); do
		"$@" >/dev/null 2>&1 && return
		sleep 0.2
	done
	echo "timed out: $*" >&2
	exit 1
}
post() { curl -fsS -H "Authorization: Bearer $(cat tokens/append)" -d "$2" "127.0.0.1:$((port + 7))/rest/Ledger/$1"; }
pay() { # FIRST LAST: payment N has the amount N
	for n in $(seq "$1" "$2"); do
		post 'depot/*payments/append' \
			"{\"data\": {\"from\": \"a$((n % 8))\", \"to\": \"b$((n % 7))\", \"amount\": $n}}" >/dev/null
	done
}
total_is() { [ "$(post query/total/invoke '[]')" = "$1" ]; }
has_entries() { [ "$("$program" export "$1" "$2" | grep -c "$3")" -ge "$4" ]; } # MODULE PSTATE PATTERN COUNT
all_alive() { [ "$("$program" nodes --json | grep -c '"state": "alive"')" = 3 ] && "$program" modules; }
running() { "$program" status Ledger --json | grep -q '"condition": "running"'; }
pack() { # NAME FILE...
	if grep -rla -e "$work" -e "$release" "${@:2}"; then
		echo "these files contain a path of this machine" >&2
		exit 1
	fi
	tar --sort=name --owner=0 --group=0 --numeric-owner -c "${@:2}" | gzip -9n >"$release/$1.tar.gz"
}

"$program" tls init --tls-dir tls
for n in 1 2 3; do
	bind=127.0.0.1:$((port + n)) rpc=127.0.0.1:$((port + 3 + n))
	printf '%s\n' "$bind" "$rpc" >>addresses
	"$program" serve --name "node$n" --data "node$n" --bind "$bind" --rpc "$rpc" --http "127.0.0.1:$((port + 6 + n))" \
		--bootstrap-expect 3 --join "127.0.0.1:$((port + 1))" >"node$n.log" 2>&1 &
	nodes+=($!)
	eventually grep -q "In another terminal" "node$n.log"
done
eventually all_alive

for role in read append admin; do
	"$program" token create --role "$role" --name "$role" >"tokens/$role"
done
"$program" token create --role admin --name revoked >tokens/revoked
"$program" token revoke revoked

"$program" deploy --action launch --system-module monitoring --tasks 1
"$program" append Monitoring '*reports' 'M{"archived": L{7}}'

"$program" deploy --action launch --source tally.go --tasks 4 --threads 3 --workers 3
seq 12 | "$program" append Tally '*numbers' --file -
eventually has_entries Tally '$$batched' . 12
"$program" pause-topology Tally microbatch
seq 13 20 | "$program" append Tally '*numbers' --file -

# After the update, the number of the running instance differs from the number of its data directory.
"$program" deploy --action launch --source ledger.go --tasks 4 --threads 2 --workers 2 --replication-factor 3
eventually running
pay 1 20
"$program" deploy --action update --source ledger.go
eventually running
pay 21 40
eventually total_is 820
"$program" pause-topology Ledger totals
pay 41 60
total_is 820

eventually has_entries Monitoring '$$silent' Ledger 1
"$program" backup Ledger --to backup
"$program" export Ledger '*payments' --file payments.jsonl
"$program" export Ledger '$$received' --file received.jsonl
kill "${nodes[@]}"
wait
nodes=()

rm -r node?/logs
pack saved backup payments.jsonl received.jsonl
pack stopped addresses tokens node1 node2 node3
