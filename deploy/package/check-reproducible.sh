#!/usr/bin/env bash
# Builds the key holder of the current commit twice, in two folders below FOLDER, and fails if the programs differ.
#
#     deploy/package/check-reproducible.sh FOLDER
set -euo pipefail
work=$(realpath -m "${1:?give a folder to build in}")
cd "$(dirname "$0")/../.."
unset CARGO_TARGET_DIR
copies=("$work/first" "$work/second/one/level/deeper")
commit=$(git rev-parse HEAD)
for copy in "${copies[@]}"; do
    mkdir -p "$copy"
    git archive "$commit" | tar --extract --directory "$copy"
    "$copy/deploy/package/build-keyholder.sh" "$copy/programs"
done
diff --recursive "${copies[@]/%//programs}"
echo "Both builds of $commit gave the same bytes."
