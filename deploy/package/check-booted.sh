#!/usr/bin/env bash
# The part of check.sh that runs inside the booted system. It installs the package, sets up two organisations as
# docs/install.md does, starts each kind of service once, and removes the package again.
set -euo pipefail
dpkg --install /root/bailiwick.deb >/dev/null
getent passwd bailiwick bailiwick-console bailiwick-mail
ls /usr/share/doc/bailiwick/{deploy/ansible/install.yml,deploy/kubernetes/Chart.yaml,config/vault.toml}
mkdir -p /root/provider /root/counsel /root/hosts
echo "127.0.0.1 localhost" vault-{1..3}.example.org {edge,desk}-1.example.org >/etc/hosts

# Runs a command as one host. All hosts share this system, so each keeps its folders in an archive in between.
on() {
    local saved=/root/hosts/$1.tar
    shift
    systemd-tmpfiles --create bailiwick.conf
    [ ! -e "$saved" ] || tar --extract --file "$saved" --directory /
    "$@"
    (cd / && shopt -s nullglob && tar --create --remove-files --file "$saved" etc/bailiwick* var/lib/bailiwick*)
}

# Joins the provider's cluster, and checks that the units start and stay up.
join() {
    local units
    cp /root/provider/provider.bundle /etc/bailiwick/organisation.bundle
    units=$(bailiwick node join --yes --start "$@" | sed -n 's/^started *//p' | tr -d ,)
    sleep 6
    for unit in ${units:?no unit was started}; do
        if ! systemctl is-active --quiet "$unit" || [[ $(systemctl show --value --property NRestarts "$unit") == [1-9]* ]]; then
            journalctl --quiet --output cat --lines 20 --unit "$unit"
            return 1
        fi
        if [[ $unit == bailiwick-approver@* ]]; then
            [[ $(systemctl show --value --property ExecStart "$unit") == *path=/usr/bin/bailiwick-keyholder* ]]
        fi
        if [[ $(systemctl show --value --property CanReload "$unit") == yes ]]; then
            systemctl reload "$unit"
        fi
        echo "$unit is active"
    done
    # shellcheck disable=SC2086
    systemctl disable --now --quiet $units
}

add_desk_backup() {
    install -d -o bailiwick /mnt/backups/bailiwick-desk
    bailiwick key generate backup --out /root/desk-backup.key >/dev/null
    install -o bailiwick -m 0600 /root/desk-backup.writer /etc/bailiwick
    cat >/etc/bailiwick/desk.toml <<END
bundle = "organisation.bundle"
backup = { key = "desk-backup.writer", folder = "/mnt/backups/bailiwick-desk" }
END
}

# Makes the approvers and reviewers of a committee, except for the first approver of the workflow committee.
committee() {
    for slot in 1 2 3; do
        [ -e "$1-$slot.card" ] || bailiwick node init approver "$1-$slot" --dir "/root/hosts/$1-$slot"
        bailiwick node init reviewer "$1-reviewer-$slot" --for "$1-$slot" --dir "/root/hosts/$1-reviewer-$slot"
    done
}

set_up() {
    cd /root/counsel
    bailiwick org init counsel --committee legal-review --domain example.org
    committee legal
    bailiwick org admit --yes ./*.card
    cd /root/provider
    bailiwick org init provider --committee workflow --domain example.org
    for vault in vault-{1..3}; do
        on "$vault" bailiwick node init vault "$vault" --region eu --address "$vault.example.org"
    done
    on workflow-1 bailiwick node init approver workflow-1
    on edge-1 bailiwick node init edge edge-1 --address edge-1.example.org
    on desk-1 bailiwick node init desk desk-1 --address desk-1.example.org
    on ops-1 bailiwick node init operator ops-1 --dir /etc/bailiwick
    committee workflow
    for role in operator clerk recipient backend; do
        bailiwick node init "$role" "$role-1" --dir "/root/hosts/$role-1"
    done
    bailiwick org admit --yes ./*.card --policy /usr/share/bailiwick/config/policies/minimal.toml
    bailiwick org trust --yes --accept small-committee ../counsel/counsel.roster
}

set_up >/dev/null
on vault-1 join
on workflow-1 join --console https://workflow-1.example.org
on edge-1 join
on desk-1 add_desk_backup
on desk-1 join --console https://desk-1.example.org
on ops-1 join

# A removal must stop a running service, and keep its keys and data.
tar --extract --file /root/hosts/vault-1.tar --directory /
systemctl start bailiwick-vault.service
dpkg --purge bailiwick >/dev/null
[ "$(systemctl is-active bailiwick-vault.service)" = inactive ]
[ -s /etc/bailiwick/tls/key.pem ]
[ -d /var/lib/bailiwick/data ]
echo "all checks passed"
