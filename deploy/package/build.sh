#!/usr/bin/env bash
# Builds the Debian package, the plain archive and the container image, with a bill of materials and checksums.
# README.md in this folder lists the tools that it needs.
#
#     deploy/package/build.sh [--program FILE] [--keyholder FOLDER] [--out FOLDER]
set -euo pipefail
umask 022
here=$(cd "$(dirname "$0")" && pwd)
source=$(cd "$here/../.." && pwd)
program=
keyholder=
out=$source/target/packages

fail() {
    echo "build.sh: $*" >&2
    exit 2
}

while [ $# -gt 0 ]; do
    case $1 in
    --program) program=$(realpath -e "${2:?--program needs a file}") ;;
    --keyholder) keyholder=$(realpath -e "${2:?--keyholder needs a folder}") ;;
    --out) out=$(realpath -m "${2:?--out needs a folder}") ;;
    *) fail "unknown option $1: the options are --program FILE, --keyholder FOLDER and --out FOLDER" ;;
    esac
    shift 2
done
for tool in cargo python3 strip dpkg-deb dpkg-shlibdeps buildah; do
    command -v "$tool" >/dev/null || fail "$tool is not installed: see $here/README.md"
done

cd "$source"
if [ -z "$program" ]; then
    cargo build --profile dist --locked --package bailiwick-cli
    program=$(realpath "${CARGO_TARGET_DIR:-target}/dist/bailiwick")
fi
if [ -z "$keyholder" ]; then
    keyholder=$(realpath -m "${CARGO_TARGET_DIR:-target}/keyholder/programs")
    "$here/build-keyholder.sh" "$keyholder"
fi
version=$(sed -n '0,/^version = /s/^version = "\(.*\)"/\1/p' Cargo.toml)
[ "$("$program" --version | head -n 1)" = "bailiwick $version" ] || fail "$program is not version $version"
[ "$("$keyholder/bailiwick-keyholder" --version)" = "bailiwick-keyholder $version" ] || fail "$keyholder is not version $version"
# All files get the time of the last commit, so that the same program gives the same packages.
export SOURCE_DATE_EPOCH=${SOURCE_DATE_EPOCH:-$(git log -1 --format=%ct 2>/dev/null || date +%s)}
maintainer=${DEBFULLNAME:-Bailiwick maintainers}" <${DEBEMAIL:-maintainers@bailiwick.example}>"
architecture=$(dpkg --print-architecture)
name=bailiwick-$version-$(uname -m)
deb=bailiwick_${version}_$architecture.deb
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
root=$work/root
docs=$root/usr/share/doc/bailiwick
mkdir -p "$out"

# Lays out the files that the Debian package and the archive have in common.
lay_out() {
    local share=$root/usr/share
    install -D -m 0755 "$program" "$root/usr/bin/bailiwick"
    strip --remove-section=.comment --remove-section=.note "$root/usr/bin/bailiwick"
    install -m 0755 -t "$root/usr/bin" "$keyholder"/bailiwick-{keyholder,sandbox}
    install -D -m 0644 -t "$root/lib/systemd/system" deploy/systemd/*.service deploy/systemd/*.timer
    install -D -m 0644 deploy/systemd/bailiwick-approver-keyholder.conf "$root/lib/systemd/system/bailiwick-approver@.service.d/10-keyholder.conf"
    install -D -m 0644 deploy/systemd/bailiwick.sysusers "$root/usr/lib/sysusers.d/bailiwick.conf"
    install -D -m 0644 deploy/systemd/bailiwick.tmpfiles "$root/usr/lib/tmpfiles.d/bailiwick.conf"
    install -D -m 0644 -t "$share/bailiwick/systemd" deploy/systemd/*-console.conf deploy/systemd/*-token.conf
    cp -r config deploy/{prometheus,grafana,clients,shippers,desktop,mail,ansible,kubernetes,certificates} "$share/bailiwick"
    (cd deploy && cp --parents synapse/{pyproject.toml,README.md,LICENSE} synapse/bailiwick_synapse/*.py "$share/bailiwick")
    (cd deploy && cp --parents README.md {systemd,container,package}/README.md "$share/bailiwick")

    "$program" manual-pages "$share/man/man1"
    cp "$here/bailiwick-keyholder.1" "$share/man/man1"
    gzip -9n "$share"/man/man1/*
    ln -s bailiwick-keyholder.1.gz "$share/man/man1/bailiwick-sandbox.1.gz"
    mkdir -p "$share"/{bash-completion/completions,zsh/vendor-completions,fish/vendor_completions.d}
    "$program" completions bash >"$share/bash-completion/completions/bailiwick"
    "$program" completions zsh >"$share/zsh/vendor-completions/_bailiwick"
    "$program" completions fish >"$share/fish/vendor_completions.d/bailiwick.fish"

    mkdir -p "$docs"
    cp -r README.md SECURITY.md docs "$docs"
    # The manual links to these two folders.
    ln -s ../../bailiwick "$docs/deploy"
    ln -s ../../bailiwick/config "$docs/config"
    python3 "$here/links.py" "$root"
    install -m 0644 "$here/debian/copyright" "$docs/copyright"
    python3 "$here/bill.py" "$docs/bill-of-materials.cdx.json" "$docs/libraries.txt"
    cp "$docs/bill-of-materials.cdx.json" "$out/$name.cdx.json"
    chmod -R u=rwX,go=rX "$root"
}

build_archive() {
    cp -a "$root" "$work/$name"
    # On most systems /lib is a link, which unpacking the archive there must not replace.
    mv "$work/$name/lib/systemd" "$work/$name/usr/lib"
    rmdir "$work/$name/lib"
    cp LICENSE "$work/$name/usr/share/doc/bailiwick"
    tar --create --directory "$work" --sort=name --owner=0 --group=0 --numeric-owner --mtime="@$SOURCE_DATE_EPOCH" "$name" |
        gzip -n >"$out/$name.tar.gz"
}

# The image has the programs, the shared libraries that they need and their licences. Its settings come from the last stage
# of the Containerfile.
build_image() {
    local image=$work/image/image
    local buildah=(buildah --root "$work/storage" --runroot "$work/run" --storage-driver vfs)
    mkdir -p "$image"/{etc/bailiwick,var/lib/bailiwick,usr/bin,usr/share/doc/bailiwick}
    cp "$root"/usr/bin/* "$image/usr/bin"
    cp LICENSE "$docs"/{libraries.txt,bill-of-materials.cdx.json} "$image/usr/share/doc/bailiwick"
    for library in $(ldd "$program" | grep -o '/[^ ]*'); do
        cp --dereference --parents "$library" "$image"
    done
    cp --dereference --parents /usr/share/doc/{libc6,libgcc-s1}/copyright "$image"
    sed -n '/^FROM scratch/,$ { s|--from=build ||; s| /image/ | image/ |; p }' deploy/container/Containerfile >"$work/image/Containerfile"
    "${buildah[@]}" build --quiet --isolation chroot --pull-never --timestamp "$SOURCE_DATE_EPOCH" --tag bailiwick "$work/image" >/dev/null
    rm -f "$out/$name-image.tar"
    "${buildah[@]}" push --quiet bailiwick "docker-archive:$out/$name-image.tar:bailiwick:$version"
}

build_deb() {
    local depends size
    printf 'bailiwick (%s) stable; urgency=medium\n\n  * The changes are listed in docs/changelog.md.\n\n -- %s  %s\n' \
        "$version" "$maintainer" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" | gzip -9n >"$docs/changelog.gz"
    size=$(du -sk --apparent-size "$root" | cut -f 1)
    # dpkg-shlibdeps works only beside a source package's control file.
    mkdir -p "$work/debian" "$root/DEBIAN"
    echo "Source: bailiwick" >"$work/debian/control"
    depends=$(cd "$work" && dpkg-shlibdeps -O "$root"/usr/bin/* | sed 's/^shlibs:Depends=//')
    {
        printf 'Package: bailiwick\nVersion: %s\nArchitecture: %s\nMaintainer: %s\n' "$version" "$architecture" "$maintainer"
        printf 'Installed-Size: %s\nDepends: %s, ' "$size" "$depends"
        cat "$here/debian/control"
    } >"$root/DEBIAN/control"
    install -m 0755 -t "$root/DEBIAN" "$here"/debian/{postinst,prerm,postrm}
    (cd "$root" && find lib usr -type f -print0 | sort -z | xargs -0 md5sum >DEBIAN/md5sums)
    dpkg-deb --root-owner-group --build "$root" "$out/$deb" >/dev/null
}

lay_out
build_archive
build_image
build_deb
cd "$out"
sha256sum "$deb" "$name.tar.gz" "$name-image.tar" "$name.cdx.json" | tee SHA256SUMS
