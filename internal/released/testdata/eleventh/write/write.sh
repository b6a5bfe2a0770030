#!/usr/bin/env bash
# Writes the archive next to this directory. Run it in the root of a checkout of commit 742cb459, with PROGRAM built
# from it.
#
#	write.sh PROGRAM
#
# workshop.tar.gz is a workshop folder with an added field, and with a removal in .ramaworkshop/app/removals.json:
#
#	create-user         passed, with the field Priority in AddTodo and TodoItem, and a new type SetDue
#	edit-profile-field  passed, with a line of its own in the handler
#	create-list         passed without SetDue, so the later tasks say where that type is
#	share-list          edited, but not passed
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..") content=$PWD/exercises/content/06-todo-app
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export HOME=$work
app=workshop/06-todo-app

run() { "$program" --dir workshop "$@"; }

# pass EXERCISE HANDLER SCRIPT passes an exercise with the reference handler, as edited by a sed script.
pass() {
	sed -n "/On($2{}/,/^\t\t),/p" "$content/09-remove-list/solution.go" | sed "$3" >handler
	sed -i -e "/On($2{}/{r handler" -e 'd}' "$app/$1/main.go"
	run check "$1"
}

run list >/dev/null
sed -i -E 's/(AddTodo|TodoItem) struct \{$/&\n\tPriority int/' $app/create-user/main.go
printf '\ntype SetDue struct{ ListID, Due string }\n' >>$app/create-user/main.go
pass create-user CreateUser ''
pass edit-profile-field EditProfileField '1a Let(1).Out("*mine"),'
sed -i '/^type SetDue /d' $app/create-list/main.go
pass create-list CreateList ''
echo "// my draft" >>$app/share-list/main.go
tar --sort=name --owner=0 --group=0 --numeric-owner -c workshop | gzip -9n >"$release/workshop.tar.gz"
