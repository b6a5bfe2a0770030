#!/usr/bin/env bash
# Writes library.tar.gz next to this directory. SOURCE is a checkout of commit 71d8b994, which is not modified.
#
#	library.sh SOURCE
#
# The archive has the data directories of three in-process clusters, with the modules of ../usage:
#
#	converting  Usage, whose migrations with a map parameter have converted the first 8 of 20 structs, and failed
#	dropping    Usage, whose depot migration with a map parameter has dropped the first 8 of 20 structs, and failed
#	damaged     Sales after a change of its HashBy function, and Profiles during a migration that drops a fixed key
set -euo pipefail
source=$(realpath "$1") release=$(realpath "$(dirname "$0")/..")
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
package=$source/internal/released/testdata/twelfth
cat >overlay.json <<EOF
{"Replace": {"$package/usage/usage.go": "$release/usage/usage.go", "$package/write/main.go": "$release/write/main.go"}}
EOF
go build -C "$source" -buildvcs=false -overlay "$work/overlay.json" -o "$work/write" "$package/write"
./write
tar czf "$release/library.tar.gz" converting dropping damaged
