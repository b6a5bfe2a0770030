#!/usr/bin/env bash
# Writes starts.tar.gz: the exercise files of a new workshop folder. Usage: starts.sh PATH-TO-RELEASED-BINARY
set -euo pipefail
out=$(cd "$(dirname "$0")/.." && pwd)/starts.tar.gz
dir=$(mktemp -d)
trap 'rm -r "$dir"' EXIT
"$1" --dir "$dir" list >/dev/null
cd "$dir"
tar --owner=0 --group=0 --numeric-owner -czf "$out" -- [0-9]*
