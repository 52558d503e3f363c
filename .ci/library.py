"""Fails when a change to the offered library would break a program that uses a released version.

    .ci/library            compares the library with .ci/library.txt
    .ci/library --record   does the same, and then adds the new items to that file; run it for each release

A released item may not be removed or changed. It may move if its old path re-exports it. A released type may gain a
field or variant only if it was `#[non_exhaustive]`, or had a private field, when it was recorded. A new enum, or a new
struct whose named fields are all public, must therefore be `#[non_exhaustive]`.

The file has a line for each public path, with the facts that a caller can rely on: `path: fact | fact`. It is made from
rustdoc's JSON output, and also covers the types of other crates that appear in the library's signatures. It does not
cover the values of constants, the behaviour of functions, or whether a returned future is `Send`.
"""

import collections
import json
import os
import pathlib
import subprocess
import sys
import tempfile

ROOT = pathlib.Path(__file__).resolve().parent.parent
LISTING = ROOT / ".ci/library.txt"
OFFERED = ["api", "client", "envelope", "report", "tlog", "types"]
# The other crates of the workspace on which the offered ones depend.
BELOW = ["calls", "hashing", "threshold", "transport"]
# New types that need not be `#[non_exhaustive]`, because they can never grow or were released in another crate. Give the
# reason for each. Once a type is recorded, it can leave this list.
EXHAUSTIVE = {
    # This is a message between a key holder and its console, which only an `impl` of `CallFailure` names.
    "calls::proxy::ProxiedReply",
    # These were released in the crate `signature`.
    "types::seal::Revocation",
    "types::seal::SealFailure",
    "types::seal::VerifiedSignature",
}
# The compiler implements these traits, and callers do not rely on them.
IGNORED_TRAITS = {"Freeze", "RefUnwindSafe", "StructuralPartialEq", "TrivialClone", "Unpin", "UnsafeUnpin", "UnwindSafe"}

Item = collections.namedtuple("Item", "crate json")


def document(crate_names, target, cargo_options):
    """Runs `cargo doc` with these options, and returns rustdoc's output for each of the named crates."""
    with tempfile.TemporaryDirectory() as folder:
        # Only rustdoc gets RUSTC_BOOTSTRAP. Build scripts watch that variable, so Cargo would rebuild their crates.
        wrapper = pathlib.Path(folder, "rustdoc")
        wrapper.write_text(
            '#!/bin/sh\nRUSTC_BOOTSTRAP=1 exec rustdoc "$@" -Z unstable-options --output-format json '
            "--document-hidden-items --cap-lints allow\n"
        )
        wrapper.chmod(0o755)
        files = {name: target / f"doc/{name}.json" for name in crate_names}
        for name, file in files.items():
            file.unlink(missing_ok=True)
            # Cargo skips a crate whose HTML page is up to date.
            (target / f"doc/{name}/index.html").unlink(missing_ok=True)
        command = [os.environ.get("CARGO", "cargo"), "doc", "--quiet", "--no-deps", "--lib", *cargo_options]
        subprocess.run(command, cwd=ROOT, env={**os.environ, "RUSTDOC": str(wrapper)}, check=True)
    return {name: json.loads(file.read_text()) for name, file in files.items()}


def document_library():
    crate_names = [f"bailiwick_{name}" for name in OFFERED + BELOW]
    packages = [f"--package=bailiwick-{name}" for name in OFFERED + BELOW + ["features"]]
    return document(crate_names, ROOT / os.environ.get("CARGO_TARGET_DIR", "target"), ["--locked", *packages])


def variant(value):
    """Splits the JSON of a Rust enum into its tag and its content."""
    return (value, None) if isinstance(value, str) else next(iter(value.items()))


class Library:
    """Collects the facts about every public path."""

    def __init__(self, crates, recorded):
        self.crates = crates
        self.recorded = recorded
        self.definitions = {
            (tuple(entry["path"]), entry["kind"]): Item(name, crate["index"][number])
            for name, crate in crates.items()
            for number, entry in crate["paths"].items()
            if entry["crate_id"] == 0 and number in crate["index"]
        }
        self.paths = collections.defaultdict(list)
        self.facts = collections.defaultdict(set)
        self.pending = []
        for name, crate in crates.items():
            self.walk(self.find(name, crate["root"]), name.removeprefix("bailiwick_"), ())
        self.pending = [
            self.find(*key) for key, paths in self.paths.items() if any(path.split("::")[0] in OFFERED for path in paths)
        ]
        described = set()
        while self.pending:
            item = self.pending.pop()
            if self.key(item) not in described:
                described.add(self.key(item))
                self.describe(item)

    @staticmethod
    def key(item):
        return item.crate, item.json["id"]

    def find(self, crate, number):
        """Returns the item to which a crate refers by this number, or None for an item of a third party."""
        if str(number) in self.crates[crate]["index"] and self.crates[crate]["index"][str(number)]["crate_id"] == 0:
            return Item(crate, self.crates[crate]["index"][str(number)])
        entry = self.crates[crate]["paths"].get(str(number))
        return entry and self.definitions.get((tuple(entry["path"]), entry["kind"]))

    def walk(self, item, path, parents):
        """Notes a public path of an item, and the paths below it."""
        self.paths[self.key(item)].append(path)
        if "module" in item.json["inner"]:
            self.walk_members(item, path, parents)

    def walk_members(self, item, path, parents):
        if self.key(item) in parents:
            return
        parents = (*parents, self.key(item))
        _, inner = variant(item.json["inner"])
        for number in inner.get("items") or inner.get("variants") or []:
            member = self.find(item.crate, number)
            kind, use = variant(member.json["inner"])
            if kind != "use":
                self.walk(member, f"{path}::{member.json['name']}", parents)
            elif (source := self.find(item.crate, use["id"])) is None:
                if path.split("::")[0] in OFFERED:
                    self.facts[f"{path}::{use['name']}"].add(f"= {self.name(item.crate, use['id'])}")
            elif use["is_glob"]:
                self.walk_members(source, path, parents)
            else:
                self.walk(source, f"{path}::{use['name']}", parents)

    def main_path(self, item):
        """Returns the path under which an item is described. A new re-export does not change it."""
        def rank(path):
            is_described = any(not fact.startswith("= ") for fact in self.recorded.get(path, ()))
            return not is_described, path.count("::"), path

        unnamed = f"{item.crate.removeprefix('bailiwick_')}::_::{item.json['name']}"
        return min(self.paths.get(self.key(item), [unnamed]), key=rank)

    def name(self, crate, number):
        """Returns the name of a type or trait in a signature, which makes it a part of the library."""
        if item := self.find(crate, number):
            self.pending.append(item)
            return self.main_path(item)
        path = self.crates[crate]["paths"][str(number)]["path"]
        if path[0].startswith("bailiwick_"):
            sys.exit(f"{'::'.join(path)} is in a signature of the library: add its crate to BELOW in .ci/library.py")
        # The modules of other libraries are left out, because their private layout changes.
        return path[-1] if path[0] in ("alloc", "core", "std") else f"{path[0].removesuffix('_core')}::{path[-1]}"

    def describe(self, item):
        path = self.main_path(item)
        for other in self.paths.get(self.key(item), []):
            if other != path:
                self.facts[other].add(f"= {path}")
        self.describe_as(item, path)

    def describe_as(self, item, path):
        kind, inner = variant(item.json["inner"])
        show = Printer(self, item.crate)
        facts = self.facts[path]
        is_exhaustive = "non_exhaustive" not in item.json["attrs"]
        if kind in ("struct", "variant"):
            shape, fields = variant(inner["kind"])
            numbers = fields["fields"] if isinstance(fields, dict) else fields or []
            facts.add(f"{shape} {kind}{show.generics(inner.get('generics'))}")
            has_private = None in numbers or isinstance(fields, dict) and fields["has_stripped_fields"]
            if is_exhaustive and not has_private:
                facts.add("constructible")
                if shape == "tuple":
                    facts.add(f"of {len(numbers)}")
            for field in (self.find(item.crate, number).json for number in numbers if number is not None):
                facts.add(f".{field['name']}: {show.type(field['inner']['struct_field'])}")
        elif kind == "enum":
            facts.add(f"enum{show.generics(inner['generics'])}")
            if is_exhaustive:
                facts.add("exhaustive")
            self.describe_members(item, inner["variants"], path)
        elif kind == "trait":
            facts.add(f"trait{show.generics(inner['generics'])}: {show.bounds(inner['bounds'])}".strip(": "))
            members = self.describe_members(item, inner["items"], path)
            required = sorted(member.json["name"] for member in members if is_required(member.json))
            facts.add(f"requires ({', '.join(required)})")
            if inner["is_dyn_compatible"]:
                facts.add("dyn compatible")
        elif kind == "function":
            facts.add(show.function(inner, inner["generics"]))
            if inner["header"]["is_const"]:
                facts.add("const")
        elif kind in ("constant", "assoc_const", "static"):
            facts.add(f"{kind} {show.type(inner['type'])}")
        elif kind == "type_alias":
            facts.add(f"type{show.generics(inner['generics'])} = {show.type(inner['type'])}")
        elif kind == "assoc_type":
            facts.add(f"type{show.generics(inner['generics'])}: {show.bounds(inner['bounds'])}".strip(": "))
        elif kind in ("module", "macro"):
            facts.add(kind)
        else:
            sys.exit(f"{path} is a {kind}, which .ci/library.py cannot describe yet")
        for number in inner.get("impls", inner.get("implementations", [])) if isinstance(inner, dict) else []:
            self.describe_impl(self.find(item.crate, number), path, kind == "trait")

    def describe_members(self, item, numbers, path):
        members = [self.find(item.crate, number) for number in numbers]
        for member in members:
            self.describe_as(member, f"{path}::{member.json['name']}")
        return members

    def describe_impl(self, item, path, is_under_trait):
        block = item.json["inner"]["impl"]
        if block["blanket_impl"] or block["is_negative"]:
            return
        show = Printer(self, item.crate)
        generics = show.generics(block["generics"])
        if block["trait"] is None:
            for member in self.describe_members(item, block["items"], path):
                if (own := show.type(block["for"])) != path:
                    self.facts[f"{path}::{member.json['name']}"].add(f"in impl{generics} {own}")
            return
        if block["trait"]["path"].split("::")[-1] in IGNORED_TRAITS:
            return
        # An implementation for a type of this workspace is listed under that type only.
        if is_under_trait and self.find(item.crate, block["for"].get("resolved_path", {}).get("id")):
            return
        trait = show.path(block["trait"])
        own = show.type(block["for"])
        fact = f"impl {trait}" if own == path or block["is_synthetic"] else f"impl{generics} {trait} for {own}"
        self.facts[path].add(fact)
        for member in (self.find(item.crate, number).json for number in block["items"]):
            if "assoc_type" in member["inner"]:
                self.facts[path].add(f"{fact}, {member['name']} = {show.type(member['inner']['assoc_type']['type'])}")


def is_required(member):
    """Whether every implementation of a trait must define this member."""
    kind, inner = variant(member["inner"])
    return not inner[{"function": "has_body", "assoc_const": "value", "assoc_type": "type"}[kind]]


class Printer:
    """Writes the types of one crate as Rust does, without the names of parameters."""

    def __init__(self, library, crate):
        self.library = library
        self.crate = crate

    def types(self, types):
        return ", ".join(map(self.type, types))

    def type(self, value):
        kind, inner = variant(value)
        # `Infallible` is another name for the type `!`, and the released items were recorded under that name.
        if (kind, inner) == ("primitive", "never"):
            return "Infallible"
        if kind in ("generic", "primitive", "lifetime"):
            return inner
        if kind == "type":
            return self.type(inner)
        if kind == "const":
            return inner["expr"]
        if kind == "resolved_path":
            return self.path(inner)
        if kind in ("borrowed_ref", "raw_pointer"):
            lifetime = f"{inner['lifetime']} " if inner.get("lifetime") else ""
            sign = "&" if kind == "borrowed_ref" else "*"
            return f"{sign}{lifetime}{'mut ' if inner['is_mutable'] else ''}{self.type(inner['type'])}"
        if kind == "tuple":
            return f"({self.types(inner)})"
        if kind == "slice":
            return f"[{self.type(inner)}]"
        if kind == "array":
            return f"[{self.type(inner['type'])}; {inner['len']}]"
        if kind == "impl_trait":
            return f"impl {self.bounds(inner)}"
        if kind == "dyn_trait":
            traits = [self.path(bound["trait"]) for bound in inner["traits"]]
            return "dyn " + " + ".join(traits + [inner["lifetime"]] * bool(inner["lifetime"]))
        if kind == "function_pointer":
            return self.function(inner, None)
        if kind == "qualified_path":
            return f"{self.type(inner['self_type'])}::{inner['name']}"
        sys.exit(f"rustdoc describes a type as {kind}, which .ci/library.py does not know yet")

    def path(self, path):
        # rustdoc has no entry for a private type, which can appear in the arguments of an implemented trait.
        is_known = self.library.find(self.crate, path["id"]) or str(path["id"]) in self.library.crates[self.crate]["paths"]
        name = self.library.name(self.crate, path["id"]) if is_known else path["path"]
        kind, inner = variant(path["args"] or "none")
        if kind == "parenthesized":
            return f"{name}({self.types(inner['inputs'])}){self.result(inner['output'])}"
        if kind != "angle_bracketed":
            return name
        arguments = list(map(self.type, inner["args"]))
        for constraint in inner["constraints"]:
            relation, value = variant(constraint["binding"])
            text = f" = {self.type(value)}" if relation == "equality" else f": {self.bounds(value)}"
            arguments.append(constraint["name"] + text)
        return f"{name}<{', '.join(arguments)}>" if arguments else name

    def result(self, output):
        return f" -> {self.type(output)}" if output else ""

    def bounds(self, bounds):
        def text(kind, inner):
            if kind == "trait_bound":
                return ("?" if inner["modifier"] == "maybe" else "") + self.path(inner["trait"])
            if kind == "use":
                return f"use<{', '.join(variant(parameter)[1] for parameter in inner)}>"
            return inner

        return " + ".join(sorted(text(*variant(bound)) for bound in bounds))

    def generics(self, generics):
        if not generics:
            return ""
        parts = []
        for parameter in generics["params"]:
            kind, inner = variant(parameter["kind"])
            if not inner.get("is_synthetic"):
                bounds = self.type(inner["type"]) if kind == "const" else self.bounds(inner.get("bounds", []))
                parts.append(f"{parameter['name']}: {bounds}".strip(": "))
        for kind, inner in map(variant, generics["where_predicates"]):
            if kind == "bound_predicate":
                parts.append(f"where {self.type(inner['type'])}: {self.bounds(inner['bounds'])}")
        return f"<{', '.join(parts)}>" if parts else ""

    def function(self, function, generics):
        words = [word for word in ("async", "unsafe") if function["header"][f"is_{word}"]]
        inputs = ", ".join(("self: " if name == "self" else "") + self.type(value) for name, value in function["sig"]["inputs"])
        return " ".join([*words, f"fn{self.generics(generics)}({inputs}){self.result(function['sig']['output'])}"])


def changed_items(recorded, current):
    """Yields the path of each released item that has lost a fact, with a description."""
    for path, facts in recorded.items():
        now = current.get(path, set())
        if facts - now:
            lines = [f"  - {fact}" for fact in sorted(facts - now)] + [f"  + {fact}" for fact in sorted(now - facts)]
            yield path, "\n".join([f"was {'changed' if now else 'removed'}", *lines])


def grown_types(recorded, current):
    """Yields the path of each released type that callers can build or match in full and that has grown."""
    for path, facts in current.items():
        if "constructible" in recorded.get(path, ()):
            for field in sorted(field_names(facts) - field_names(recorded[path])):
                yield path, f"has the new field {field}"
        parent, _, name = path.rpartition("::")
        is_variant = any(fact.endswith(" variant") for fact in facts)
        if is_variant and path not in recorded and "exhaustive" in recorded.get(parent, ()):
            yield parent, f"has the new variant {name}"


def field_names(facts):
    return {fact[1:].split(":")[0] for fact in facts if fact.startswith(".")}


def new_exhaustive_types(recorded, current):
    """Yields the path of each new type that could not grow once it is released. Markers and tuple structs pass."""
    for path, facts in current.items():
        is_open_struct = "constructible" in facts and any(fact.startswith("plain struct") for fact in facts)
        if (is_open_struct or "exhaustive" in facts) and path not in recorded and path not in EXHAUSTIVE:
            yield path, "is new: mark it #[non_exhaustive], or add it to EXHAUSTIVE in .ci/library.py"


def violations(recorded, current):
    checks = changed_items, grown_types, new_exhaustive_types
    return sorted(violation for check in checks for violation in check(recorded, current))


def read_listing():
    lines = (line.split(": ", 1) for line in LISTING.read_text().splitlines())
    return {path: set(facts.split(" | ")) for path, facts in lines}


def write_listing(facts):
    LISTING.write_text("".join(f"{path}: {' | '.join(sorted(facts[path]))}\n" for path in sorted(facts)))


def main():
    if sys.argv[1:] not in ([], ["--record"]):
        sys.exit(__doc__)
    recorded = read_listing()
    if not recorded:
        sys.exit(f"{LISTING} is empty")
    current = Library(document_library(), recorded).facts
    if problems := violations(recorded, current):
        for path, description in problems:
            print(path, description, file=sys.stderr)
        sys.exit("These changes would break programs that use the library. Keep released items as they are, and add new ones.")
    if sys.argv[1:]:
        write_listing(current)
    print(f"The library has all {len(recorded)} recorded paths, and {len(current) - len(recorded)} new ones.")


if __name__ == "__main__":
    main()
