#!/usr/bin/env bash
# Checks the packages that build.sh has made: their checksums, lintian, the image's program, and the Debian package in an
# empty Debian 12 under systemd. Run it as root. Set DEBIAN_MIRROR to use another mirror than debootstrap's own.
#
#     deploy/package/check.sh FOLDER
set -euo pipefail
here=$(cd "$(dirname "$0")" && pwd)
cd "${1:?give the folder with the packages}"
work=$(mktemp -d)
trap 'rm -rf --one-file-system "$work"' EXIT
system=$work/system

sha256sum --check SHA256SUMS
deb=$(awk '/\.deb$/ { print $2 }' SHA256SUMS)
image=$(awk '/-image\.tar$/ { print $2 }' SHA256SUMS)
lintian --fail-on error,warning "$deb"

buildah=(buildah --root "$work/storage" --runroot "$work/run" --storage-driver vfs)
container=$("${buildah[@]}" from --quiet "docker-archive:$image")
"${buildah[@]}" run --isolation chroot "$container" -- /usr/bin/bailiwick --version

debootstrap --variant=minbase --include=systemd,systemd-sysv,dbus,procps bookworm "$system" ${DEBIAN_MIRROR:+"$DEBIAN_MIRROR"} >/dev/null
cp "$deb" "$system/root/bailiwick.deb"
install -m 0755 "$here/check-booted.sh" "$system/root/check.sh"
cat >"$system/etc/systemd/system/check.service" <<'END'
[Unit]
After=multi-user.target
SuccessAction=poweroff
FailureAction=poweroff
[Service]
User=root
ExecStart=/root/check.sh
StandardOutput=file:/root/check.out
END
ln -s ../check.service "$system/etc/systemd/system/multi-user.target.wants/"
# The system has no network except its own loopback, and is stopped after five minutes.
timeout --kill-after 5 300 unshare --mount systemd-nspawn --quiet --directory "$system" --machine bailiwick-check --boot \
    --private-network --register=no --keep-unit --resolv-conf=off --link-journal=no --console=pipe </dev/null >"$work/boot.log" 2>&1 || true
cat "$system/root/check.out" || tail "$work/boot.log"
[ "$(tail -n 1 "$system/root/check.out")" = "all checks passed" ]
