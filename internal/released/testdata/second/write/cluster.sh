#!/usr/bin/env bash
# Writes the data directories of a three-node cluster to stopped.tar.gz or killed.tar.gz, next to this directory.
#
#	cluster.sh PROGRAM stopped|killed
#
# PROGRAM is ramaworkshop built from commit 57f5a51b. The archive contains node1 to node3, the text of each token, and
# the addresses that the nodes had. It contains no certificates: nodes do not store them, and they would expire.
set -euo pipefail
program=$(realpath "$1") variant=$2
release=$(realpath "$(dirname "$0")/..")
case $variant in
stopped) port=23010 ;;
killed) port=23020 ;;
*) echo "usage: cluster.sh PROGRAM stopped|killed" >&2; exit 2 ;;
esac
work=$(mktemp -d)
nodes=()
trap 'kill -KILL "${nodes[@]}" 2>/dev/null || true; rm -rf "$work"' EXIT
cd "$work"
cp "$release/ledger/ledger.go" .
mkdir tokens

export RAMAWORKSHOP_TLS_DIR=tls RAMAWORKSHOP_CLUSTER=127.0.0.1:$((port + 4))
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
		post 'depot/*payments/append' "{\"data\": {\"from\": \"a$((n % 8))\", \"to\": \"b$((n % 7))\", \"amount\": $n}}" >/dev/null
	done
}
total_is() { [ "$(post query/total/invoke '[]')" = "$1" ]; }
three_conductors() { [ "$("$program" nodes --json | grep -c '"state": "alive"')" = 3 ] && "$program" modules; }

"$program" tls init --tls-dir tls
for n in 1 2 3; do
	bind=127.0.0.1:$((port + n)) rpc=127.0.0.1:$((port + 3 + n))
	printf '%s\n' "$bind" "$rpc" >>addresses
	"$program" serve --name "node$n" --data "node$n" --bind "$bind" --rpc "$rpc" --http "127.0.0.1:$((port + 6 + n))" \
		--bootstrap-expect 3 --join "127.0.0.1:$((port + 1))" >"node$n.log" 2>&1 &
	nodes+=($!)
	eventually grep -q "Type in another terminal" "node$n.log"
done
eventually three_conductors

for role in read append admin; do
	"$program" token create --role "$role" --name "$role" >"tokens/$role"
done
"$program" token create --role admin --name revoked >tokens/revoked
"$program" token revoke revoked

# After the update, the number of the running instance differs from the number of its data directory.
"$program" deploy --action launch --source ledger.go --tasks 4 --threads 3 --workers 3
pay 1 20
"$program" deploy --action update --source ledger.go
pay 21 40
eventually total_is 820

# Payments 41 to 60 are in the depot, and the microbatch topology has not processed them.
"$program" pause-topology Ledger totals
pay 41 60
total_is 820

if [ "$variant" = stopped ]; then
	# Each node leaves the Raft group when it stops, so node3 remains as the only voter.
	for pid in "${nodes[@]}"; do
		kill -TERM "$pid"
		wait "$pid"
	done
else
	workers=$(ps -o pid= --ppid "$(IFS=,; echo "${nodes[*]}")")
	kill -KILL "${nodes[@]}" $workers
	wait || true
fi
nodes=()

rm -r node?/logs
if grep -rla -e "$work" -e "$release" node?; then
	echo "these files contain a path of this machine" >&2
	exit 1
fi
tar --sort=name --owner=0 --group=0 --numeric-owner -c addresses tokens node1 node2 node3 | gzip -9n >"$release/$variant.tar.gz"
