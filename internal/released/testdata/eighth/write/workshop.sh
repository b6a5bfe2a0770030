#!/usr/bin/env bash
# Writes workshop.tar.gz next to this directory. Run it in the root of a checkout of commit fa4b0081, with PROGRAM built
# from it.
#
#	workshop.sh PROGRAM
#
# The learner passes create-list, create-user and analytics, in that order, and edits edit-todo.
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") content=$PWD/exercises/content
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
"$program" --dir workshop list >/dev/null
pass() {
	tail -n +3 "$content/$1"/*-"$2"/solution.go | sed "$3" >"workshop/$1/$2/main.go"
	"$program" --dir workshop check "$2"
}
pass 06-todo-app create-list 's/HashPartition("\*username")/ops.Identity("*username").Out("*founder"), HashPartition("*founder")/'
printf 'package main\n\nfunc isFree(since any) bool { return since == nil }\n' >workshop/06-todo-app/create-user/names.go
pass 06-todo-app create-user 's/ops.IsNil("\*since")/Call(isFree, "*since")/'
pass 07-microbatches analytics 's/\*minute/*bucket/g'
echo "// my draft" >>workshop/06-todo-app/edit-todo/main.go
tar --sort=name --owner=0 --group=0 --numeric-owner -czf "$release/workshop.tar.gz" workshop
