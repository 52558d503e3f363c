#!/usr/bin/env python3
"""Adapts the links of the packaged manual to the package's layout: links.py ROOT.

ROOT is the folder in which the package is laid out. A link to a file that the package has keeps working. A link to any
other file, such as source code, becomes text that names the file.
"""

import os
import re
import sys
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
LINK = re.compile(r"\[([^\]]*)\]\((?![a-z]+:)([^)\s#]+)(#[^)\s]*)?\)")


def adapt(page: Path, source: Path, manual: Path) -> None:
    """Rewrites a packaged page, which is a copy of the repository's file `source`."""

    def rewrite(link: re.Match[str]) -> str:
        target = (source.parent / link[2]).resolve().relative_to(REPOSITORY)
        # The manual's folder has the layout of the repository, through its links `deploy` and `config`.
        packaged = (manual / target).resolve()
        if not packaged.exists():
            return f"{link[1]} (`{target}` in the source)"
        return f"[{link[1]}]({os.path.relpath(packaged, page.parent)}{link[3] or ''})"

    page.write_text(LINK.sub(rewrite, page.read_text()))


def main() -> None:
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    share = Path(sys.argv[1]).resolve() / "usr/share"
    manual, samples = share / "doc/bailiwick", share / "bailiwick"
    for page in manual.rglob("*.md"):
        if page.resolve().is_relative_to(manual):
            adapt(page, REPOSITORY / page.relative_to(manual), manual)
    for page in samples.rglob("*.md"):
        name = page.relative_to(samples)
        adapt(page, REPOSITORY / (name if name.parts[0] == "config" else "deploy" / name), manual)


if __name__ == "__main__":
    main()
