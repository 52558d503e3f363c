#!/bin/sh
# Makes the files of the cluster that compose.yaml runs, with the commands of docs/install.md: cluster/<id>/ for each
# process with its own keys and nothing else, and cluster/clients/ for those who call it. For trying out: both
# organisations and all keys are made on one machine here, which real organisations never do.
#
#   prepare.sh        needs bailiwick on the path; refuses where cluster/ is already
set -eu
umask 077
here=$(cd "$(dirname "$0")" && pwd)
cd "${BAILIWICK_FOLDER:-$here}"
[ ! -e cluster ] || { echo "prepare.sh: there is a cluster/ already; remove it or go on with it" >&2; exit 2; }
provider=cluster/authorities/disclosure-office
counsel=cluster/authorities/outside-counsel

card() { # ORGANISATION FOLDER ROLE [OPTION..]
    out=$1/${2##*/}.card folder=cluster/$2 role=$3
    shift 3
    bailiwick node init "$role" "${folder##*/}" "$@" --dir "$folder" --out "$out" >&2
}

bailiwick org init ${provider##*/} --committee workflow --domain bailiwick.example --dir $provider >&2
bailiwick org init ${counsel##*/} --committee legal-review --domain bailiwick.example --dir $counsel >&2
for number in 1 2 3; do
    for region in eu us br; do
        card $provider vault-$region-$number vault --region $region --address vault-$region-$number
    done
    card $provider workflow-$number approver
    card $counsel legal-$number approver
done
card $provider edge-1 edge --address edge-1
for pair in anna:1 ben:2 chloe:3; do card $provider "clients/${pair%:*}" reviewer --for "workflow-${pair#*:}"; done
for pair in dora:1 emil:2 fay:3; do card $counsel "clients/${pair%:*}" reviewer --for "legal-${pair#*:}"; done
for pair in backend-1:backend intake-1:clerk operator-1:operator auditor-1:auditor desk-1:recipient; do
    card $provider "clients/${pair%:*}" "${pair#*:}"
done

bailiwick org admit $provider/*.card --yes --dir $provider >&2
bailiwick org admit $counsel/*.card --yes --dir $counsel >&2
serve() { # CODE REGION AUTHORITY
    sed "s/\"FR\"/\"$1\"/; s/tribunal-paris/$3/" "$here/../../config/policies/minimal.toml" >"$provider/$1.toml"
    bailiwick org admit --policy "$provider/$1.toml" --region "$2" --dir $provider >&2
}
serve FR eu tribunal-paris
serve US us court-california
serve BR br tribunal-sao-paulo
bailiwick org trust $counsel/*.roster --yes --dir $provider >&2
bailiwick org trust $provider/*.roster --yes --dir $counsel >&2

for file in "$provider"/*.card "$counsel"/*.card; do
    id=$(basename "$file" .card)
    folder=cluster/$id
    [ -d "$folder" ] || folder=cluster/clients/$id
    bailiwick node join "${file%/*}"/*.bundle --yes --dir "$folder" >&2
    ln -s bundle/trust.toml "$folder/trust.toml"
    case $id in
        vault-*) config=$folder/vault.toml health=7421 ;;
        edge-*) config=$folder/edge.toml health=7401 ;;
        workflow-* | legal-*) config=$folder/approver.toml health=7431 && mv "$folder"/approver-*.toml "$config" ;;
        *) echo "bundle = \"$id/organisation.bundle\"" >"$folder.toml" && continue ;;
    esac
    printf 'data = "/var/lib/bailiwick"\nhealth = "0.0.0.0:%s"\n' $health >>"$config"
done
# A recipient opens nothing unless it can write its access log.
mkdir cluster/clients/data
echo 'access_log = "/var/lib/bailiwick/access-log"' >>cluster/clients/desk-1.toml
# The regions are far apart.
for config in cluster/vault-*/vault.toml; do printf '\n[raft]\nheartbeat_ms = 150\n' >>"$config"; done
for shared in trust.toml policies keys; do ln -s intake-1/bundle/$shared cluster/clients/$shared; done

# The services run as who owns these files; compose reads it from here.
echo "BAILIWICK_USER=$(id -u):$(id -g)" >.env
echo "cluster/ is ready: docker compose up --detach"
