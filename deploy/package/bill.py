"""Writes the program's bill of materials as CycloneDX 1.5, and the licence texts of the libraries in it.

Usage, in the top folder: bill.py BILL.json LICENCES.txt
"""
import json
import subprocess
import sys
import tomllib
from pathlib import Path

LICENCE_FILES = ("license", "licence", "copying", "notice", "copyright", "unlicense")
FONT_FOLDER = Path("crates/orders/answer/fonts")
# The name and the licence of each font family, by the name of its licence file.
FONTS = {
    "LICENSE": ("DejaVu Sans", "Bitstream-Vera"),
    "LICENSE-Noto": ("Noto", "OFL-1.1"),
    "LICENSE-WenQuanYi": ("WenQuanYi Micro Hei", "Apache-2.0"),
}


def cargo(*arguments):
    return subprocess.run(["cargo", *arguments, "--locked"], check=True, stdout=subprocess.PIPE, text=True).stdout


def linked_libraries():
    """Returns Cargo's metadata of every library from outside this project that is compiled into the program."""
    # `cargo metadata` alone would include the features and libraries that only tests need.
    tree = cargo("tree", "--package", "bailiwick-cli", "--edges", "normal,no-proc-macro", "--prefix", "none")
    linked = {tuple(line.split()[:2]) for line in tree.splitlines()}
    packages = json.loads(cargo("metadata", "--format-version", "1"))["packages"]
    chosen = [it for it in packages if it["source"] and (it["name"], "v" + it["version"]) in linked]
    return sorted(chosen, key=lambda it: (it["name"], it["version"]))


def bill(libraries):
    locked = tomllib.loads(Path("Cargo.lock").read_text())["package"]
    checksums = {(it["name"], it["version"]): it.get("checksum") for it in locked}
    project = tomllib.loads(Path("Cargo.toml").read_text())["workspace"]["package"]
    components = [
        {
            "type": "library",
            "name": it["name"],
            "version": it["version"],
            "purl": f"pkg:cargo/{it['name']}@{it['version'].replace('+', '%2B')}",
            # Older libraries separate their licences with a slash.
            "licenses": [{"expression": it["license"].replace("/", " OR ")}] if it["license"] else [],
            "hashes": [{"alg": "SHA-256", "content": checksums[it["name"], it["version"]]}],
        }
        for it in libraries
    ]
    fonts = [{"type": "file", "name": name, "licenses": [{"expression": licence}]} for name, licence in FONTS.values()]
    program = {
        "type": "application",
        "name": "bailiwick",
        "version": project["version"],
        "licenses": [{"expression": project["license"]}],
    }
    return {
        "bomFormat": "CycloneDX",
        "specVersion": "1.5",
        "version": 1,
        "metadata": {"component": program},
        "components": components + fonts,
    }


def licence_texts(libraries):
    """Returns each distinct licence text once, under the names of the libraries that use it."""
    users = {file.read_text(): [FONTS[file.name][0]] for file in sorted(FONT_FOLDER.glob("LICENSE*"))}
    for it in libraries:
        files = sorted(Path(it["manifest_path"]).parent.iterdir())
        texts = [file.read_text(errors="replace") for file in files if file.is_file() and file.name.lower().startswith(LICENCE_FILES)]
        for text in texts or [f"Licensed under {it['license']}. The library comes without a licence file."]:
            users.setdefault(text.strip(), []).append(f"{it['name']} {it['version']}")
    return "".join(f"{'=' * 79}\n" + "\n".join(names) + f"\n\n{text}\n\n" for text, names in users.items())


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    found = linked_libraries()
    Path(sys.argv[1]).write_text(json.dumps(bill(found), indent=2) + "\n")
    Path(sys.argv[2]).write_text(licence_texts(found))
