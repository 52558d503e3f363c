"""Merges the inventory's settings, from standard input, into the settings.toml of the current folder.

Each of the inventory's values replaces the file's, and tables are merged key by key. The merged keys go between
markers. The lines that they replace become comments, and come back when the inventory no longer has that key.
"""

import json
import os
import re
import shutil
import sys
from collections.abc import Iterator
from pathlib import Path
from typing import Any

import tomllib

Table = dict[str, Any]

BEGIN, END = (f"# {mark} of the settings from the Ansible inventory\n" for mark in ["BEGIN", "END"])
REPLACED = "# replaced by the inventory: "


def parse(text: str) -> Table | None:
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError:
        return None


def merge(own: Any, given: Any) -> Any:
    if not (isinstance(own, dict) and isinstance(given, dict)):
        return given
    return own | {key: merge(own.get(key), value) for key, value in given.items()}


def statements(text: str) -> Iterator[tuple[str | None, str]]:
    """Splits valid TOML into its statements, each with the top-level key that it belongs to. Comments have none."""
    statement, table = "", None
    for line in re.findall(r".*\n", text):
        statement += line
        if (parsed := parse(statement)) is not None:
            key = next(iter(parsed), None)
            table = key if statement.lstrip().startswith("[") else table
            yield key and (table or key), statement
            statement = ""


def write_key(key: str) -> str:
    return key if re.fullmatch(r"[A-Za-z0-9_-]+", key) else json.dumps(key, ensure_ascii=False)


def write_value(value: Any) -> str:
    if isinstance(value, dict):
        return "{ " + ", ".join(f"{write_key(key)} = {write_value(inner)}" for key, inner in value.items()) + " }"
    if isinstance(value, list):
        return "[" + ", ".join(map(write_value, value)) + "]"
    return json.dumps(value, ensure_ascii=False) if isinstance(value, str | bool) else str(value)


def write_values(table: Table) -> str:
    values = {key: value for key, value in table.items() if not isinstance(value, dict)}
    return "".join(f"{write_key(key)} = {write_value(value)}\n" for key, value in values.items())


def write_tables(table: Table, prefix: str = "") -> str:
    tables = {prefix + write_key(key): value for key, value in table.items() if isinstance(value, dict)}
    return "".join(
        f"[{name}]\n{write_values(inner)}{write_tables(inner, name + '.')}" for name, inner in tables.items()
    )


def between_markers(text: str) -> str:
    warning = "# Change these values in the inventory, because the playbook undoes an edit here.\n"
    return BEGIN + warning + text + END if text else ""


def merge_texts(settings: str, inventory: str) -> str:
    """Returns the new text of settings.toml, which is the old one if no value changes."""
    given = load(inventory, "bailiwick_settings")
    if "earlier_custody" in given:
        sys.exit(
            "bailiwick_settings: put `earlier_custody` into settings.toml itself, where `bailiwick org` adds to it"
        )
    own_text = re.sub(f"(?ms)^{BEGIN}.*?^{END}|^{REPLACED}", "", settings.rstrip("\n") + "\n")
    own = load(own_text, "settings.toml")
    merged = {key: merge(own.get(key), value) for key, value in given.items()}
    if parse(settings) == own | merged:
        return settings
    rest = "".join(re.sub("(?m)^(?=.)", REPLACED, text) if key in given else text for key, text in statements(own_text))
    # TOML wants plain values before the first table.
    return between_markers(write_values(merged)) + rest + between_markers(write_tables(merged))


def load(text: str, name: str) -> Table:
    try:
        return tomllib.loads(text)
    except tomllib.TOMLDecodeError as error:
        sys.exit(f"{name} is not valid TOML: {error}")


def main() -> None:
    file, draft = Path("settings.toml"), Path("settings.toml.new")
    before = file.read_text("utf-8")
    after = merge_texts(before, sys.stdin.buffer.read().decode())
    if after != before:
        draft.write_text(after, "utf-8")
        shutil.copymode(file, draft)
        os.chown(draft, file.stat().st_uid, file.stat().st_gid)
        draft.replace(file)
        print("changed")


if __name__ == "__main__":
    main()
