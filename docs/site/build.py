#!/usr/bin/env python3
"""Builds the manual as a site with a search, and checks every link and anchor: build.py [FOLDER].

The site goes into FOLDER, by default target/site. The script needs git and mdBook 0.5. The pages link to samples and scripts
outside docs/, so the site keeps the repository's layout, and includes the files that a page links to.
"""

import html.parser
import os
import re
import shutil
import subprocess
import sys
import tempfile
import urllib.parse
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[2]
CONTENTS = REPOSITORY / "docs/SUMMARY.md"
LINK = re.compile(r"\]\((?![a-z]+:)([^)\s#]+)(#[^)\s]*)?\)")


def list_pages() -> list[Path]:
    """Returns the pages in the table of contents, and fails if a page of docs/ is not among them."""
    pages = [(CONTENTS.parent / link[1]).resolve() for link in LINK.finditer(CONTENTS.read_text())]
    unlisted = set(CONTENTS.parent.rglob("*.md")) - {*pages, CONTENTS}
    if unlisted:
        sys.exit(f"docs/SUMMARY.md does not list {', '.join(sorted(str(page.relative_to(REPOSITORY)) for page in unlisted))}")
    return pages


def stage_target(target: Path, pages: list[Path], source: Path) -> Path:
    """Puts a link's target into the book's sources unless it is a page, and returns the path that it has in the site."""
    if target / "README.md" in pages:
        return target / "index.html"
    if target == CONTENTS:
        return REPOSITORY / "toc.html"
    if target in pages:
        return target.with_name("index.html") if target.name == "README.md" else target
    staged = source / target.relative_to(REPOSITORY)
    staged.parent.mkdir(parents=True, exist_ok=True)
    if target.is_dir():
        names = subprocess.run(["git", "ls-files"], cwd=target, check=True, capture_output=True, text=True).stdout
        staged.mkdir(exist_ok=True)
        (staged / "files.txt").write_text(f"The folder {target.relative_to(REPOSITORY)} of the repository has these files:\n\n{names}")
        return target / "files.txt"
    if target.is_file():
        # Browsers show a text file, but would download a script or a sample.
        suffix = "" if target.suffix in (".png", ".html", ".txt") else ".txt"
        shutil.copy(target, f"{staged}{suffix}")
        return Path(f"{target}{suffix}")
    return target


def stage_page(page: Path, pages: list[Path], source: Path) -> None:
    def rewrite(link: re.Match) -> str:
        target = stage_target((page.parent / link[1]).resolve(), pages, source)
        return f"]({os.path.relpath(target, page.parent)}{link[2] or ''})"

    text = LINK.sub(rewrite, page.read_text())
    # mdBook writes anchors in lower case, but the alerts link to them with the capitals of their names.
    text = re.sub(r"^## (alert-\w+)$", r'<a id="\1"></a>\n\n\g<0>', text, flags=re.M)
    staged = source / page.relative_to(REPOSITORY)
    staged.parent.mkdir(parents=True, exist_ok=True)
    staged.write_text(text)


class Document(html.parser.HTMLParser):
    """The anchors and links of a built page."""

    def __init__(self, path: Path) -> None:
        super().__init__()
        self.anchors: set[str | None] = set()
        self.links: list[str] = []
        self.feed(path.read_text())

    def handle_starttag(self, tag: str, attrs: list[tuple[str, str | None]]) -> None:
        attributes = dict(attrs)
        self.anchors.add(attributes.get("id"))
        if tag in ("a", "img") and (link := attributes.get("href") or attributes.get("src")):
            self.links.append(link)


def find_broken_links(site: Path) -> list[str]:
    documents = {path: Document(path) for path in site.rglob("*.html")}
    broken = []
    for path, document in documents.items():
        for link in document.links:
            address = urllib.parse.urlsplit(link)
            target = (path.parent / address.path).resolve() if address.path else path
            anchors = documents[target].anchors if target in documents else set()
            lacks_anchor = address.fragment and urllib.parse.unquote(address.fragment) not in anchors
            if not address.scheme and (not target.is_file() or lacks_anchor):
                broken.append(f"{path.relative_to(site)}: {link} does not exist")
    return broken


def main() -> None:
    if not shutil.which("mdbook"):
        sys.exit("mdBook is not installed: run `cargo install mdbook`")
    site = Path(sys.argv[1] if len(sys.argv) > 1 else REPOSITORY / "target/site").resolve()
    if site.exists() and any(site.iterdir()) and not (site / "toc.html").exists():
        sys.exit(f"{site} has other files, which mdBook would delete")
    pages = list_pages()
    with tempfile.TemporaryDirectory() as book:
        source = Path(book) / "src"
        for page in pages:
            stage_page(page, pages, source)
        contents = LINK.sub(lambda link: f"]({os.path.normpath('docs/' + link[1])})", CONTENTS.read_text())
        (source / "SUMMARY.md").write_text(contents)
        for name in ("book.toml", "manual.css"):
            shutil.copy(Path(__file__).with_name(name), book)
        subprocess.run(["mdbook", "build", book, "--dest-dir", site], check=True)
    if broken := find_broken_links(site):
        sys.exit("\n".join(broken))
    print(f"{len(pages)} pages are in {site}. Open index.html there.")


if __name__ == "__main__":
    main()
