#!/usr/bin/env bash
# Builds `bailiwick-keyholder` and `bailiwick-sandbox` into FOLDER, and prints their checksums. The bytes depend on the commit and
# on the versions of Rust, the C compiler, binutils and the C library. They do not depend on any folder, or on the time.
#
#     deploy/package/build-keyholder.sh FOLDER
set -euo pipefail
out=$(realpath -m "${1:?give the folder for the programs}")
cd "$(dirname "$0")/../.."
source=$(pwd -P)
target=$(realpath -m "${CARGO_TARGET_DIR:-target}/keyholder")

rust_flags=() c_flags=()
# Messages of panics and debug information name source files. Of several matching prefixes, the last one counts.
for prefix in "$source=/bailiwick" "${CARGO_HOME:-$HOME/.cargo}=/cargo" "$(rustc --print sysroot)=/rust" "$target=/target"; do
    rust_flags+=("--remap-path-prefix=$prefix")
    c_flags+=("'-ffile-prefix-map=$prefix'")
done
CARGO_ENCODED_RUSTFLAGS=$(IFS=$'\x1f' && echo "${rust_flags[*]}")
export CARGO_ENCODED_RUSTFLAGS CFLAGS="${c_flags[*]}" CC_SHELL_ESCAPED_FLAGS=1
export CARGO_INCREMENTAL=0 SOURCE_DATE_EPOCH=0 LC_ALL=C
unset "${!AWS_LC_@}" CARGO_BUILD_BUILD_DIR

# Cargo merges the features of all packages in one build, which would add libraries and the feature `full` to the key holder.
for program in bailiwick-keyholder bailiwick-sandbox; do
    cargo build --profile dist --locked --target-dir "$target" --package "$program" --no-default-features
    install -D -m 0755 "$target/dist/$program" "$out/$program"
    strip --remove-section=.comment --remove-section=.note "$out/$program"
done
cd "$out"
sha256sum bailiwick-keyholder bailiwick-sandbox
