"""The manual's procedures for replacing a person, a key or a machine. Each method names the page that it follows."""

import re
import subprocess

from installation import BACKUPS, COMMITTEES, DAY, HOUR, Installation, require, wait_for

# Certificates last 365 days, and a bundle renews those that are past half of that. All changes are made early in a year.
YEAR = 360 * DAY
ACCEPTED = "/var/lib/bailiwick/bundle/accepted.bundle"
PREFIXES = {("approver", "provider"): "workflow", ("approver", "counsel"): "legal"}


def other(organisation):
    return "counsel" if organisation == "provider" else "provider"


class Procedures(Installation):
    def pass_time(self, seconds):
        """Moves the clocks, and runs the daily timers (operators/keys.md)."""
        # Approvers time their delays from the moment at which they have seen a change under a cosigned checkpoint.
        self.wait_for_cosignatures()
        self.move_clock(seconds)
        for organisation in COMMITTEES:
            self.fire(self.admin(organisation), "bailiwick-revocations")
        self.fire(self.office("operator")[2], "bailiwick-key-rotate")

    def wait_for_cosignatures(self):
        """Adds a leaf with a look-up, and verifies the log. After a jump of the clocks, only a new leaf is cosigned at once."""
        self.repeat(self.holder("clerk"), "bailiwick record list --subject kept-0 --case routine > /dev/null")
        self.repeat(self.holder("operator"), "bailiwick log verify FR > /dev/null")

    def pass_day(self):
        self.pass_time(DAY + HOUR)

    def pass_year(self):
        for organisation in COMMITTEES:
            self.finish_handover(organisation)
        self.state["renewed_at"] += YEAR
        self.pass_time(self.state["renewed_at"] - self.now())
        self.renew_certificates()

    def renew_certificates(self):
        """operators/certificates.md, "Certificate renewal", five days before the backend's certificate ends."""
        def names_backend():
            wait_for(lambda: self.put("caller", "+33199004999"), "the backend can store no record")
            return any("the certificate of the backend backend-1 expires" in line for line in self.status()[1]["problems"])

        for organisation in COMMITTEES:
            self.run(self.admin(organisation), "bailiwick org renew")
            self.repeat(self.admin(organisation), "bailiwick org publish")
            self.wait_for_bundles(organisation)
            # People fetch their certificates with their next command.
            for name in self.members(organisation):
                if not self.hosts[name].services and name not in self.office("backend"):
                    self.hosts[name].run("bailiwick key show FR")
        if self.is_backend_due():
            wait_for(names_backend, "status does not name the backend")
        self.hand_out("provider", self.office("backend"))
        wait_for(lambda: not names_backend(), "status still names the backend")

    def is_backend_due(self):
        """Returns whether the backend's certificate ends within 30 days. A new certificate authority may have renewed it."""
        certificate = self.file(self.holder("backend"), ".config/bailiwick/bundle/tls/certificate.pem")
        seconds = str(self.state["ahead"] + 30 * DAY)
        return subprocess.run(["openssl", "x509", "-in", certificate, "-noout", "-checkend", seconds], capture_output=True).returncode == 1

    def outlast_absence(self):
        """operators/approver-down.md. One approver of each committee is off for 60 days, and afterwards another."""
        def stop_slot(slot):
            return {name: self.stop(name) for name in (self.office("approver", side)[slot] for side in COMMITTEES)}

        def start(stopped):
            for name, units in stopped.items():
                for unit in units:
                    self.hosts[name].start(unit)
            self.wait_until_healthy()

        stopped = stop_slot(3)
        for day in range(5, 61, 5):
            self.pass_time(5 * DAY)
            # A session now waits ten seconds for the absent approvers, and the next jump would end it.
            wait_for(lambda: self.put(f"day-{day}", "+33199004998"), f"no record can be stored on day {day}")
            if day == 30:
                # A reviewer's departure takes new keys, also for the phone numbers.
                self.replace_reviewer("counsel", 1)
            if day == 45:
                self.store_number()
        absent = [row for row in self.status()[1]["key_reserves"] if not row["is_ready"]]
        # A reserve reaches 120 days ahead, and then to the end of a run of 13 weeks.
        require({row["approver"] for row in absent if 58 <= row["days_left"] <= 60 + 91} == set(stopped), f"status says {absent}")
        start(stopped)
        stopped = stop_slot(0)
        self.disclose()
        start(stopped)

    def wait_for_bundles(self, organisation):
        """Waits until all running services of an organisation have accepted its newest bundle."""
        for name in self.members(organisation):
            if name in self.hosts and self.hosts[name].services:
                self.wait_for_bundle(name, self.file(self.admin(organisation), f"{organisation}.bundle"))

    def wait_for_bundle(self, name, bundle):
        accepted = self.file(name, ACCEPTED)
        wait_for(lambda: accepted.exists() and accepted.read_text() == bundle.read_text(), f"{name} does not accept {bundle}")

    def send_roster(self, organisation):
        """Has the other organisation accept the roster (install.md, "Changes")."""
        receiver = self.admin(other(organisation))
        self.copy(self.admin(organisation), f"{organisation}.roster", receiver)
        self.run(receiver, f"bailiwick org trust {organisation}.roster")

    def hand_out_both(self):
        for organisation in COMMITTEES:
            self.hand_out(organisation)
        for organisation in COMMITTEES:
            self.wait_for_bundles(organisation)

    def show(self, organisation, field):
        """Returns an organisation's own `version` or `code`."""
        return re.search(rf"\b{field} +(\S+)", self.hosts[self.admin(organisation)].run("bailiwick org show")[1], re.M)[1]

    def wait_for_operator(self):
        """Waits until the operators' machine has applied the provider's newest bundle."""
        name, version = self.office("operator")[2], self.show("provider", "version")
        wait_for(lambda: f"bundle version {version} is in force" in self.log(name), f"{name} does not apply version {version}")

    def admit_successor(self, organisation, role, index, card_options="", options="", prefix=None):
        """Admits a new host in place of an office's holder (install.md, "Other changes"). Returns both names."""
        office, admin = self.office(role, organisation), self.admin(organisation)
        old, new = office[index], self.add_host(prefix or PREFIXES.get((role, organisation), role))
        if role in ["vault", "edge", "desk"]:
            card_options += f" --address {new}.example.org"
        self.run(new, f"bailiwick node init {role} {new} {card_options}")
        self.copy(new, f"{new}.card", admin)
        self.run(admin, f"bailiwick org admit {new}.card --replaces {old} {options}")
        office[index] = new
        return old, new

    def join(self, organisation, name, options=""):
        self.hand_out(organisation, [name])
        self.run(name, f"bailiwick node join --code {self.show(organisation, 'code')} {options}")

    def complete_change(self, organisation, old, new, join_options=""):
        self.send_roster(organisation)
        self.join(organisation, new, join_options)
        for side in COMMITTEES:
            self.publish(side)
        for side in COMMITTEES:
            self.wait_for_bundles(side)
        if old in self.hosts:
            self.destroy(old)
        self.wait_for_operator()

    def replace_person(self, role, index=0):
        """Replaces an operator, the clerk or the recipient."""
        self.complete_change("provider", *self.admit_successor("provider", role, index))

    def replace_operators_machine(self):
        names = self.admit_successor("provider", "operator", 2, "--dir /etc/bailiwick", prefix="ops")
        self.complete_change("provider", *names, "--start")

    def replace_service(self, role):
        """Replaces the edge or the desk."""
        old, new = self.admit_successor("provider", role, 0)
        if role == "desk":
            # A backup's folder belongs to one data folder, so the successor gets its own.
            for file in ["desk.toml", "desk-backup.writer"]:
                self.copy(old, f"/etc/bailiwick/{file}", new, "/etc/bailiwick")
            folder = f"/mnt/backups/{new}"
            self.run(new, f"sed -i 's|/mnt/backups/[^\"]*|{folder}|' /etc/bailiwick/desk.toml")
            self.run(new, f"mkdir {folder} && chown bailiwick {folder} /etc/bailiwick/desk-backup.writer")
        self.complete_change("provider", old, new, "--start")

    def replace_reviewer(self, organisation, slot):
        """operators/committees.md, "A reviewer leaves"."""
        approver = self.office("approver", organisation)[slot]
        self.complete_change(organisation, *self.admit_successor(organisation, "reviewer", slot, f"--for {approver}"))

    def give_backup_files(self, vault):
        self.copy("backend-1", "backup.writer", vault, "/etc/bailiwick")
        self.run(vault, "chown bailiwick /etc/bailiwick/backup.writer")

    def replace_vault(self, index, departure):
        """operators/replace-a-vault.md, "A vault node's disk is lost"."""
        if departure == "lost":
            self.destroy(self.office("vault")[index])
        old, new = self.admit_successor("provider", "vault", index, "--region eu", f"--departure {departure}")
        self.give_backup_files(new)
        self.complete_change("provider", old, new, "--start")
        # People who run no command until all vaults are replaced cannot fetch a bundle.
        self.hand_out_both()
        self.run(self.holder("operator"), f"bailiwick operator replace {old} {new} --address {new}.example.org:7411 --wait-seconds 200")
        self.repeat(new, "curl --silent --fail-with-body http://127.0.0.1:7421/readyz")

    def replace_approver(self, organisation, slot, departure):
        """operators/replace-an-approver.md, "An approver is replaced". The successor gets its keys for older records when time passes."""
        self.finish_handover(organisation)
        role, operator = COMMITTEES[organisation], self.holder("operator")
        if departure == "lost":
            self.destroy(self.office("approver", organisation)[slot])
        old, new = self.admit_successor(organisation, "approver", slot, options=f"--departure {departure}")
        self.complete_change(organisation, old, new, "--start")

        units = self.stop(new)
        self.run(new, f"bailiwick roster offer --config /etc/bailiwick/approver-{role}.toml --out offers")
        self.copy(new, "offers", operator)
        self.run(operator, f"rm -f change; bailiwick roster propose --role {role} --slot {slot + 1} --departure {departure} --offer offers --out change")
        holder = operator
        for side, committee in COMMITTEES.items():
            waiting = self.state["handovers"].get(side, {}).get("successor")
            for signer in [name for name in self.office("approver", side) if name not in [new, waiting]][:3]:
                self.copy(holder, "change", signer)
                self.run(signer, f"bailiwick roster sign change --config /etc/bailiwick/approver-{committee}.toml")
                holder = signer
        self.copy(holder, "change", operator)
        self.run(operator, "bailiwick roster apply change")
        for unit in units:
            self.hosts[new].start(unit)
        self.repeat(new, "curl --silent --fail-with-body http://127.0.0.1:7431/readyz")
        self.state["handovers"][organisation] = {"successor": new, "ends_at": self.now() + 2 * DAY}

    def finish_handover(self, organisation):
        """Waits the two days after which a committee's last successor has its keys, and proves that with an order."""
        handovers = self.state["handovers"]
        if organisation in handovers:
            while self.now() < handovers[organisation]["ends_at"]:
                self.pass_day()
            self.state["handovers"] = {side: handover for side, handover in handovers.items() if self.now() < handover["ends_at"]}
            if any("entered from" in line for line in self.status()[1]["problems"]):
                self.pass_day()
            self.wait_until_healthy()
            self.disclose()

    def replace_organisation_key(self, organisation, old_key):
        """operators/succession.md. The new key comes with a new certificate authority, on a new administrator's machine. The old key is
        `kept`, `lost`, or `found` by somebody who objects to the recovery."""
        old, peer, members = self.admin(organisation), self.admin(other(organisation)), self.members(organisation)
        new, request = self.add_host(organisation, is_admin=True), f"{organisation}.succession"
        self.copy(self.office("approver", organisation)[0], ACCEPTED, new, "organisation.bundle")
        self.run(new, "bailiwick org succeed organisation.bundle")

        def consent(name, command):
            self.copy(new, request, name)
            self.run(name, f"rm -f *.consent; bailiwick {command} consent {request}")
            for file in self.file(name, "").glob("*.consent"):
                self.copy(name, file.name, new, f"{name}.consent")

        if old_key == "kept":
            consent(old, "org")
        else:
            machines = self.office("approver", organisation)[:3] + (self.office("edge") if organisation == "provider" else [])
            for name in machines:
                consent(name, "node")
            for name in members + self.members(other(organisation)):
                if name in self.hosts and name not in machines:
                    self.copy(new, request, name)
                    self.run(name, f"bailiwick node consent {request} --wait-only")
            if old_key == "found":
                self.object_to_recovery(organisation, old)
            self.move_clock(7 * DAY + HOUR)
            self.fire(peer, "bailiwick-revocations")
            self.fire(self.office("operator")[2], "bailiwick-key-rotate")
            for name in machines:
                consent(name, "node")
        consent(peer, "org")
        self.state["admins"][organisation] = new
        self.run(new, "bailiwick org succeed *.consent")
        self.send_roster(organisation)
        self.destroy(old)
        self.hand_out_both()
        self.fire(new, "bailiwick-revocations")

        self.run(new, "bailiwick org succeed --switch --accept cut-off")
        self.hand_out(organisation)
        self.wait_for_bundles(organisation)
        self.run(new, "bailiwick org succeed --finish --accept cut-off")
        self.send_roster(organisation)
        self.hand_out_both()
        for name in members:
            self.pin_new_key(organisation, name)
        self.wait_for_operator()

    def pin_new_key(self, organisation, name):
        """A person who has run no command since the approvers changed first needs the old key's last bundle (operators/succession.md,
        "When a machine refuses the new key's bundle")."""
        code, output = self.attempt(name, "bailiwick node join")
        if code:
            require("needs the consent of the old key" in output and not self.hosts[name].services, f"{name} refuses the new key")
            for bundle in ["organisation.bundle", f"{organisation}.bundle"]:
                self.copy(self.admin(organisation), bundle, name, f"{self.folder(name)}/organisation.bundle")
                self.run(name, "bailiwick node join")

    def object_to_recovery(self, organisation, old):
        """Lets the old key's objection reach two approvers, of which one has consented (succession.md, "The old key can object")."""
        bundle, approvers = f"{organisation}.bundle", self.office("approver", organisation)[2:]
        self.run(old, "bailiwick org renew")
        for name in approvers:
            self.copy(old, bundle, name, "/etc/bailiwick/organisation.bundle")
            is_named = lambda line: name in line and "objects to the new key" in line
            wait_for(lambda: any(map(is_named, self.status()[1]["problems"])), f"status does not say that {name} has the objection")

    def replace_pseudonym_key(self):
        """operators/pseudonym-key.md. It ends with a number under the new key."""
        def starts():
            return [row["starts"] for row in self.status()[1].get("pseudonym_keys", [])]

        self.run(self.admin("provider"), "bailiwick org renew --new-pseudonym-key")
        self.send_roster("provider")
        self.hand_out_both()
        wait_for(lambda: any(start > self.time() for start in starts()), "the approvers do not agree on the new key")
        self.pass_day()
        require(max(starts()) < self.time(-600), "the new key has not started")
        self.store_number()

    def keep_backup_files(self):
        """Makes the offline copy of the backup's keys, on the one host that is never replaced."""
        for file in ["backup.key", "backup.writer"]:
            self.copy(self.admin("provider"), file, "backend-1")

    def backups_reach(self, moment):
        asked = self.now()
        delays = [backup["behind_seconds"] for backup in self.status()[1].get("backups", [])]
        return len(delays) == 2 and all(delay is not None and asked - delay - 1 > moment for delay in delays)

    def restore(self, loses_leaves):
        """operators/restore-by-hand.md. With `loses_leaves`, the backup ends before the log, which then needs a new origin."""
        operator, provider, moment = self.holder("operator"), self.admin("provider"), self.now()
        wait_for(lambda: self.backups_reach(moment), "the backups do not catch up")
        backed_up = set(BACKUPS.rglob("*"))
        if loses_leaves:
            self.wait_for_cosignatures()
        for name in self.office("vault"):
            self.destroy(name)
        for path in set(BACKUPS.rglob("*.increment")) - backed_up if loses_leaves else []:
            path.unlink()

        vaults = [self.admit_successor("provider", "vault", n, "--region eu", "--departure lost")[1] for n in range(3)]
        self.send_roster("provider")
        self.hand_out_both()
        checkpoints = {}
        for name in self.office("approver", "counsel"):
            config = "/etc/bailiwick/approver-legal-review.toml"
            self.run(name, f"rm -f FR.checkpoint; bailiwick operator snapshot checkpoint FR --approver {config} --out FR.checkpoint")
            checkpoints[int(self.file(name, "FR.checkpoint").read_text().splitlines()[1])] = name
        for name in vaults:
            self.join("provider", name)
            self.give_backup_files(name)
            self.copy("backend-1", "backup.key", name, "/run")
            self.copy(checkpoints[max(checkpoints)], "FR.checkpoint", name)
        restore = (
            "bailiwick operator snapshot restore --config /etc/bailiwick/vault.toml --backup-key /run/backup.key"
            " --nodes /var/lib/bailiwick/bundle/nodes.toml --checkpoint FR.checkpoint"
        )
        needs_origin = "were cosigned" in self.attempt(vaults[0], f"{restore} --dry-run")[1]
        require(needs_origin or not loses_leaves, "the restore does not notice the lost leaves")
        for name in vaults:
            plan = self.run(name, f"{restore} {'--new-origin FR' * needs_origin} --yes; rm /run/backup.key")
        for organisation in COMMITTEES if needs_origin else []:
            self.accept_loss(organisation, plan)
        for name in vaults:
            self.run(name, "systemctl start bailiwick-vault.service")
        self.repeat(operator, "bailiwick log verify FR")
        if needs_origin:
            self.run(operator, "bailiwick operator unfreeze FR --reason restored")
        self.wait_for_operator()

    def accept_loss(self, organisation, plan):
        """Puts the plan's two lines under `[FR]` in an organisation's settings, in place of those of an earlier restore."""
        settings = self.file(self.admin(organisation), "settings.toml")
        lines = "".join(re.findall(r"^(?:origin|continues) =.*\n", plan, re.M))
        text = re.sub(r"(?m)^(origin|continues|indexes_from) =.*\n", "", settings.read_text())
        settings.write_text(text.replace("[FR]\n", f"[FR]\n{lines}") if "[FR]\n" in text else f"{text}\n[FR]\n{lines}")
        self.run(self.admin(organisation), "bailiwick org renew")
        self.hand_out(organisation)

    def answer_first_order(self):
        """Stores the oldest number, and keeps the receipt of its disclosure with that day's trust file (auditors/audit.md)."""
        self.store_number()
        self.wait_until_healthy()
        operator = self.holder("operator")
        self.run(operator, f"bailiwick receipt create {self.disclose()} --out first.receipt")
        for file in ["first.receipt", ".config/bailiwick/bundle/trust.toml"]:
            self.copy(operator, file, "backend-1")

    def answer_last_order(self):
        """Checks that the people now in office can open the kept numbers, and that the first receipt and the log verify."""
        for organisation in COMMITTEES:
            self.finish_handover(organisation)
        self.pass_day()
        self.wait_until_healthy()
        self.disclose()
        operator = self.holder("operator")
        for file in ["first.receipt", "trust.toml"]:
            self.copy("backend-1", file, operator)
        self.run(operator, "bailiwick receipt verify first.receipt --trust trust.toml | grep -E '^state +valid'")
        self.repeat(operator, "bailiwick log verify FR")
