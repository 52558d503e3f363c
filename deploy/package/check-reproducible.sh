#!/usr/bin/env bash
# Builds the key holder of the current commit twice, in two folders below FOLDER, and fails if the programs differ. PROGRAMS
# is a folder with a package's programs, such as /usr/bin, and takes the place of the first build.
#
#     deploy/package/check-reproducible.sh FOLDER [PROGRAMS]
set -euo pipefail
work=$(realpath -m "${1:?give a folder to build in}")
first=${2:+$(realpath -e "$2")}
cd "$(dirname "$0")/../.."
unset CARGO_TARGET_DIR CARGO_BUILD_BUILD_DIR
commit=$(git rev-parse HEAD)

build_in() {
    mkdir -p "$1"
    git archive "$commit" | tar --extract --directory "$1"
    "$1/deploy/package/build-keyholder.sh" "$1/programs"
}

[ -n "$first" ] || build_in "$work/first"
build_in "$work/second/one/level/deeper"
for program in bailiwick-keyholder bailiwick-sandbox; do
    cmp "${first:-$work/first/programs}/$program" "$work/second/one/level/deeper/programs/$program"
done
echo "Both builds of $commit gave the same bytes."
