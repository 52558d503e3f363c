#!/usr/bin/env bash
# Makes clients for Go, TypeScript and Python from the documents of the edge and the desk with OpenAPI Generator, and
# compiles all six. It then runs the Python blocks of docs/backends/connect.md and the samples in deploy/clients
# against a development cluster. It needs Java, Go and npm, and installs the rest into target/tools/clients.
#
#     tests/clients/check.sh PROGRAM [FIRST_PORT]
set -euo pipefail
program=$(realpath -e "${1:?give the program bailiwick}")
port=${2:-17400}
source=$(realpath "$(dirname "$0")/../..")
tools=${BAILIWICK_CLIENT_TOOLS:-$source/target/tools/clients}
# Go takes the client's one library from Debian's golang-gopkg-validator.v2-dev if that is installed, and otherwise downloads it.
validator=${BAILIWICK_GO_SOURCES:-/usr/share/gocode/src}/gopkg.in/validator.v2

for tool in java go npm; do
    command -v "$tool" >/dev/null || { echo "clients: $tool is not installed: see RELEASING.md" >&2 && exit 2; }
done
[ -x "$tools/venv/bin/pip" ] || python3 -m venv "$tools/venv"
"$tools/venv/bin/pip" install --quiet --disable-pip-version-check openapi-generator-cli==7.29.0 urllib3 python-dateutil pydantic
npm install --prefix "$tools/node" --silent --no-audit --no-fund typescript@7.1.2 @types/node@26.6.13 undici@8.14.1
export PATH=$tools/venv/bin:$tools/node/node_modules/.bin:$PATH PYTHONDONTWRITEBYTECODE=1

work=$(mktemp -d)
cluster=
trap '[ -z "$cluster" ] || { kill "$cluster" && wait "$cluster"; } || true; rm -rf "$work"' EXIT
cd "$work"

# The options are those that the guide gives.
generate() { openapi-generator-cli generate "$@" >generator.log 2>&1 || { cat generator.log >&2 && return 1; }; }
for service in edge desk; do
    echo "Generating the clients of the $service"
    "$program" openapi $service >$service.json
    generate -i $service.json -g python -o python --package-name $service
    generate -i $service.json -g typescript-fetch -o typescript/$service
    generate -i $service.json -g go -o go/$service --package-name $service -p enumClassPrefix=true,withGoMod=false --global-property apiTests=false
done

local_copy() { sed "s/127.0.0.1:7400/127.0.0.1:$port/; s|bailiwick-dev/|$work/bailiwick-dev/|g"; }
sed -n '/^```python$/,/^```$/{/^```/!p}' "$source/docs/backends/connect.md" | local_copy >python/main.py
local_copy <"$source/deploy/clients/main.ts" >typescript/main.ts
local_copy <"$source/deploy/clients/main.go" >go/main.go

echo "Compiling them"
(cd python && python -c 'import edge, desk')
ln -s "$tools/node/node_modules" typescript/node_modules
(cd typescript && tsc --strict --skipLibCheck --types node --target es2022 --module commonjs --outDir built main.ts desk/index.ts)
(
    cd go
    go mod init example.org/service
    go mod edit -require gopkg.in/validator.v2@v2.0.1
    if [ -d "$validator" ]; then
        cp -r "$validator" ../validator
        echo 'module gopkg.in/validator.v2' >../validator/go.mod
        go mod edit -replace gopkg.in/validator.v2=../validator
    fi
    go build -mod=mod ./desk
    go build -mod=mod -o main .
)

echo "Storing records"
"$program" dev --port "$port" >dev.log 2>&1 &
cluster=$!
for _ in $(seq 300); do
    ! grep -q 'is running' dev.log || break
    kill -0 "$cluster" || break
    sleep 1
done
grep -q 'is running' dev.log || { cat dev.log >&2 && exit 1; }

expect() {
    local said
    said=$("${@:2}" | xargs)
    [ "$said" = "$1" ] || { echo "clients: ${*:2} printed \"$said\", and not \"$1\"" >&2 && return 1; }
}
expect "accepted stored accepted" python python/main.py
expect "accepted stored" node typescript/built/main.js
expect "accepted stored" go/main
for account in account-4713 account-4714; do
    "$program" --profile bailiwick-dev/profiles/intake-1.toml --output json record list --jurisdiction DE --subject $account >records.json
    for kind in phone ip; do
        grep -q "\"$kind\"" records.json || { echo "clients: $account has no record of the kind $kind" >&2 && exit 1; }
    done
done
echo "All six clients compile, and the edge's three have stored records."
