"""Checks on the guide's cluster what docs/operators/publishing.md promises, beyond the guide's own commands."""

import json

PUBLISHED = "/var/lib/bailiwick/bundle/published-legal-review"


def check_publishing(hosts, reader, steps, require, wait_for):
    """`steps` lead from an order to its opened record. Counsel's approvers are unconfirmed meanwhile."""
    entry, assessment, approval, opening, reading = steps
    counsel, vault, unit = hosts["counsel"], hosts["vault-3"], "bailiwick-vault.service"

    def run(host, command):
        code, output = host.run(command)
        print(f"{host.name}$ {command}\n{output}", end="", flush=True)
        require(code == 0, f"the last command ended with {code}")
        return output

    def status():
        return json.JSONDecoder().raw_decode(hosts["olga"].run("bailiwick status --output json")[1])[0]

    def behind():
        [row] = (row for row in status()["bundles"] if row["organisation"] == "counsel")
        return {member["name"] for member in row["behind"]}

    def set_limit(limit):
        run(counsel, f"""sed -i 's/^confirm_within = .*/confirm_within = "{limit}"/' settings.toml""")

    reader.follow(entry)
    reader.follow(assessment)

    # A vault that has missed a publication copies the bundle from the others, and cannot read it.
    vault.services[unit].terminate()
    vault.services[unit].wait()
    set_limit("1s")
    require("to 2 of 3 vaults" in run(counsel, "bailiwick org renew && bailiwick org publish"), "the stopped vault was counted")
    vault.start(unit)
    wait_for(vault.path(PUBLISHED).exists, "vault-3 does not copy the bundle")
    require(b"budget" not in vault.path(PUBLISHED).read_bytes(), "a vault can read counsel's bundle")

    # Services fetch by themselves, and people with their next command.
    wait_for(lambda: behind() == {"dora", "emil", "fay", "finn"}, "status does not list exactly the reviewers as behind")
    wait_for(lambda: status()["answers_orders"] is False, "status says that unconfirmed approvers answer orders")
    wait_for(lambda: any("legal-1: it cannot confirm" in line for line in status()["problems"]), "status does not name the cause")
    wait_for(lambda: "bailiwick_degraded 1" in hosts["legal-1"].run("curl --silent http://127.0.0.1:7431/metrics")[1], "no alert")
    run(hosts["backend-1"], "bailiwick record put --account meanwhile --residence FR --phone +33199009998 --at $(date -u +%FT%TZ)")
    reader.follow(approval)
    wait_for(lambda: behind() == {"finn"}, "the reviewers' commands have not fetched the bundle")
    require(hosts["answers"].run(f"timeout 8 {opening.command}")[0] == 124, "unconfirmed approvers have released a record")

    # The bundle that restores the limit comes from an offline folder, through a machine that has only the courier's file.
    def send_courier(folder):
        run(counsel, f"bailiwick org renew --offline && mkdir /home/{folder} && cp counsel.courier /home/{folder}")
        run(counsel, f"cd /home/{folder} && bailiwick org publish && bailiwick org revocations")

    set_limit("3d")
    send_courier("first")
    send_courier("second")
    code, output = counsel.run("bailiwick org revocations --dir /home/first")
    require(code != 0 and "only 0 of 3 vaults" in output, f"a revoked courier still works: {output}")
    run(counsel, "bailiwick org renew --online && bailiwick org publish && test ! -e counsel.courier")
    reader.follow(opening)
    reader.follow(reading)
    wait_for(lambda: hosts["olga"].run("bailiwick status --check")[0] == 0, "a problem remains")
    run(hosts["olga"], "bailiwick status")
