#!/usr/bin/env bash
# Writes an archive next to this directory. Run it in the root of a checkout of commit 71d8b994, with PROGRAM built from
# it. It needs the command "script" of util-linux, because questions are asked only on a terminal.
#
#	workshop.sh PROGRAM
#
# workshop.tar.gz is a workshop folder on the route core, in which all other exercises are skipped:
#
#	streams-review  same-id is answered right, gift wrong, and the other questions not at all
#	launch-the-app, sign-up, first-update
#	                passed on the folder's cluster
#	the finale      finished: the leader of the list "Trip" was killed and restarted, and the cluster is stopped
set -euo pipefail
release=$(realpath "$(dirname "$0")/..") content=$PWD/exercises/content/10-deploy port=34140
work=/tmp/ramaworkshop-released # the cluster's files contain this path
mkdir $work
trap 'ramaworkshop --dir $work/workshop cluster down >/dev/null; rm -rf $work' EXIT
mkdir $work/bin
cp "$1" $work/bin/ramaworkshop
export HOME=$work PATH=$work/bin:$PATH
cd $work
ramaworkshop --dir workshop route core
cd workshop

# enter LINE... enters lines in plain mode.
enter() { printf '%s\n' "$@" | ramaworkshop --plain; }

for chapter in 01-overview 02-depots 03-streams 04-pstates 05-dataflow 06-todo-app 07-microbatches 10-deploy; do
	ramaworkshop skip $chapter
done
printf '%s\n' 'open streams-review' b continue a quit | script -qec 'ramaworkshop --plain' /dev/null

# Choose the ports, so that the default ones stay free.
mkdir .cluster
node() { # NUMBER
	local first=$((port + 3 * $1))
	printf '{"name": "node%d", "bind": "127.0.0.1:%d", "rpc": "127.0.0.1:%d", "http": "127.0.0.1:%d", "bootstrap_expect": 3}' \
		"$1" $first $((first + 1)) $((first + 2))
}
echo "{\"dir\": \"$PWD/.cluster\", \"nodes\": [$(node 1), $(node 2), $(node 3)]}" >.cluster/cluster.json
ramaworkshop cluster up
for exercise in 02-launch-the-app 03-sign-up 06-first-update; do
	tail -n +3 "$content/$exercise/solution.go" >"10-deploy/${exercise#*-}/main.go"
	sh -e "$content/$exercise/solution.sh"
	ramaworkshop check "${exercise#*-}"
done

list=018f0000-0000-7000-8000-000000000001
ramaworkshop scale --module TodoAppModule --replication-factor 3
ramaworkshop append TodoAppModule '*listDepot' "CreateList{$list, \"alice\", \"Trip\"}"
ramaworkshop append TodoAppModule '*listDepot' "AddTodo{$list, NewUUID(), \"passport\"}"
# The review of the chapter comes first. The steps of the finale then kill, restart, sum up and stop.
enter 'open first-update' next next next next next next | tee ../finale.txt
grep -q 'took over' .cluster/faults.json
grep -q 'Stopped the cluster' ../finale.txt

cd $work
tar --sort=name --owner=0 --group=0 --numeric-owner --exclude logs --exclude '.cluster/node?.log' -c workshop |
	gzip -9n >"$release/workshop.tar.gz"
