#!/usr/bin/env bash
# Writes guessed.tar.gz next to this directory. Run it in the root of a checkout of commit 742cb459,
# with PROGRAM built from it.
#
#	guessed.sh PROGRAM
#
# The archive is a workshop folder in which v0.11.0 has taken an answer for an older copy, and has
# reported a deleted debug print:
#
#	create-user         passed, with *myFirst
#	edit-profile-field  passed, with *myField
#	create-list         passed, with the course's version of both, which v0.11.0 has merged back
#	share-list          passed, with the two handlers, *myOwner and a debug print
#	add-todo            passed without the print, which .ramaworkshop/app/removals.json records
#	edit-todo           edited, but not passed
set -euo pipefail
program=$(realpath "$1") release=$(realpath "$(dirname "$0")/..")
solution=$PWD/exercises/content/06-todo-app/09-remove-list/solution.go
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
export HOME=$work
app=workshop/06-todo-app

run() { "$program" --dir workshop "$@"; }

# pass EXERCISE HANDLER SCRIPT passes an exercise with the reference handler, edited by sed.
pass() {
	sed -n "/On($2{}/,/^\t\t),/p" "$solution" | sed "$3" >handler
	sed -i -e "/On($2{}/{r handler" -e 'd}' "$app/$1/main.go"
	run check "$1" --no-cost
}

run list >/dev/null
cp $app/create-list/main.go original
pass create-user CreateUser 's/\*since/*myFirst/g'
pass edit-profile-field EditProfileField \
	's/Key("\*field")/Key("*myField")/; 1a Let("*field").Out("*myField"),'
cp original $app/create-list/main.go
pass create-list CreateList ''
grep -q myFirst $app/share-list/main.go
pass share-list ShareList '1a Let("*username").Out("*myOwner"),\nops.Println("DEBUG"),'
sed -i /DEBUG/d $app/add-todo/main.go
pass add-todo AddTodo '' 2>&1 | grep 'lacks your earlier changes'
echo "// my draft" >>$app/edit-todo/main.go
tar --sort=name --owner=0 --group=0 --numeric-owner -c workshop |
	gzip -9n >"$release/guessed.tar.gz"
