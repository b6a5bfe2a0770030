#!/usr/bin/env bash
# Writes the archives next to this directory. Run it in the root of a checkout of commit 160295c4, with PROGRAM built
# from it.
#
#	write.sh PROGRAM
#
# workshop.tar.gz is a workshop folder with merged answers:
#
#	create-list         passed first; its record also has the result of the merge with create-user
#	create-user         passed, with a handler that calls a function in a second file
#	edit-profile-field  skipped
#	edit-todo           edited in between, so it lacks the handler of create-user
#
# broken.tar.gz is a workshop folder in which a merge has broken a passed answer. The answer to add-todo writes a field
# that the first answer to create-list declared, and that the second one lacks.
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") content=$PWD/exercises/content/06-todo-app
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export HOME=$work
app=workshop/06-todo-app

pack() { tar --sort=name --owner=0 --group=0 --numeric-owner -c workshop | gzip -9n >"$release/$1.tar.gz"; }
run() { "$program" --dir workshop "$@"; }

# pass EXERCISE HANDLER SCRIPT passes an exercise with the reference handler, as edited by a sed script.
pass() {
	sed -n "/On($2{}/,/^\t\t),/p" "$content/09-remove-list/solution.go" | sed "$3" >handler
	sed -i -e "/On($2{}/{r handler" -e 'd}' "$app/$1/main.go"
	run check "$1"
}

run list >/dev/null
pass create-list CreateList 's/HashPartition("\*username")/ops.Identity("*username").Out("*founder"), HashPartition("*founder")/'
echo "// my draft" >>$app/edit-todo/main.go
printf 'package main\n\nfunc isFree(since any) bool { return since == nil }\n' >$app/create-user/names.go
pass create-user CreateUser 's/ops.IsNil("\*since")/Call(isFree, "*since")/'
run skip edit-profile-field
pack workshop

rm -r workshop
run list >/dev/null
sed -i 's/"name": String, "createdAtMillis": Long,/& "touched": Long,/' $app/create-list/main.go
pass create-list CreateList ''
pass add-todo AddTodo '1a LocalTransform("$$lists", Must("*listID"), Key("touched"), TermVal(ops.NowMillis())),'
run reset create-list
pass create-list CreateList ''
pack broken
