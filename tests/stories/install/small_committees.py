"""Rewrites the guides' steps for committees of 3 of 4, which save a long story four approvers and a quarter of its approvals."""

import re

# The hosts and people that only committees of 4 of 6 have.
ABSENT = ["legal-5", "legal-6", "workflow-5", "workflow-6", "iris", "jules", "karim", "lea"]
# These take part in a decision only if the quorum is four.
FOURTH = ["dan", "finn", "workflow-4"]
COMMANDS = {
    "{1..6}": "{1..4}",
    " iris jules": "",
    " karim lea": "",
    "sign_and_send legal-5": "sign_and_send workflow-1",
    "sign_and_send workflow-4": "sign_and_send olga",
}
OUTPUT = {"4 of 6": "3 of 4", "2 lost disks": "1 lost disk", "2 approvers down": "1 approver down"}
WARNING = "warning: the committee of {} needs 3 of 4 approvers, so two lost disks lose every record; 4 of 6 survives that"


def replace_all(text: str, replacements: dict[str, str]) -> str:
    for old, new in replacements.items():
        text = text.replace(old, new)
    return text


def shrink(step):
    """Returns the step for the smaller committees. It has no hosts if nobody runs it."""
    left_out = ABSENT + (FOURTH if re.match("bailiwick review approve|sign_and_send", step.command) else [])
    command = replace_all(step.command, COMMANDS)
    output = ["..." if set(line.split()) & set(ABSENT) else replace_all(line, OUTPUT) for line in step.output]

    questions = [index for index, line in enumerate(output) if line.startswith("Does the other organisation")]
    if step.section == "Set up" and questions:
        command += " --accept small-committee"
        names = ["provider", "counsel"] if step.hosts == ["provider"] else ["counsel", "provider"]
        output[questions[0] : questions[0]] = [WARNING.format(name) for name in names]
    return step._replace(hosts=[name for name in step.hosts if name not in left_out], command=command, output=output)
