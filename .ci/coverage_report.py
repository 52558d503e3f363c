"""Summarises an LCOV file for each crate, and lists the functions that were never entered.

    coverage_report.py LCOV_FILE LIST_TO_WRITE

Test code does not count. That is the crate `testkit`, the modules that are declared after
`#[cfg(test)]`, and everything outside a crate's `src`.
"""

import re
import sys
from collections import Counter
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

TEST_MODULE = re.compile(
    r'^#\[cfg\(test\)\]\n(?:#\[path = "(?P<path>.*)"\]\n)?'
    r"(?:pub\(\w+\) )?mod (?P<name>\w+)(?P<end>;| \{)",
    re.MULTILINE,
)
FUNCTION = re.compile(r"\bfn \w+")


@dataclass
class Source:
    """How often each line of a file ran, and each function, by the number of its first line."""

    path: Path
    lines: Counter[int] = field(default_factory=Counter)
    functions: Counter[int] = field(default_factory=Counter)


def read_sources(lcov: Path) -> Iterator[Source]:
    """Yields each file's counts. The instances of a generic function count together."""
    source = Source(Path())
    starts: dict[str, int] = {}
    with lcov.open() as lines:
        for line in lines:
            kind, _, value = line.rstrip().partition(":")
            first, _, second = value.partition(",")
            if kind == "SF":
                source = Source(Path(value).relative_to(Path.cwd()))
                starts = {}
            elif kind == "FN":
                starts[second] = int(first)
            elif kind == "FNDA":
                source.functions[starts[second]] += int(first)
            elif kind == "DA":
                source.lines[int(first)] += int(second)
            elif kind == "end_of_record":
                yield source


def test_modules() -> set[Path]:
    """Returns the files and folders of the modules that only tests compile."""
    modules = {Path("crates/support/testkit")}
    for file in Path("crates").glob("*/*/src/**/*.rs"):
        is_root = file.stem in ("lib", "main", "mod")
        folder = file.parent if is_root else file.with_suffix("")
        for module in TEST_MODULE.finditer(file.read_text()):
            if module["path"]:
                modules.add(file.parent / module["path"])
            else:
                modules |= {folder / module["name"], folder / f"{module['name']}.rs"}
    return modules


def lines_before_tests(path: Path) -> list[str]:
    """Returns a file's lines, up to the module of tests at its end."""
    text = path.read_text()
    for module in TEST_MODULE.finditer(text):
        if module["end"] != ";":
            return text[: module.start()].splitlines()
    return text.splitlines()


def main(lcov: Path, never_entered: Path) -> None:
    tests = test_modules()
    total: Counter[str] = Counter()
    covered: Counter[str] = Counter()
    unentered: Counter[str] = Counter()
    listed = []

    for source in read_sources(lcov):
        path = source.path
        if "src" not in path.parts or not tests.isdisjoint([path, *path.parents]):
            continue

        text = lines_before_tests(path)
        counts = [count for line, count in source.lines.items() if line <= len(text)]
        # LLVM also counts closures as functions.
        functions = [
            f"{path}:{line}: {text[line - 1].strip()}\n"
            for line, count in sorted(source.functions.items())
            if count == 0 and line <= len(text) and FUNCTION.search(text[line - 1])
        ]

        listed += functions
        for name in (path.parts[2], "in all"):
            total[name] += len(counts)
            covered[name] += sum(count > 0 for count in counts)
            unentered[name] += len(functions)

    never_entered.write_text("".join(listed))
    print(f"{'crate':16}{'lines':>8}{'run':>9}  functions never entered")
    for name in sorted(+total, key=lambda name: (name == "in all", name)):
        print(f"{name:16}{total[name]:8}{covered[name] / total[name]:9.1%}  {unentered[name]}")


if __name__ == "__main__":
    main(Path(sys.argv[1]), Path(sys.argv[2]))
