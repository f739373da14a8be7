"""Adapts the manual, which is written for GitHub's Markdown, to MkDocs."""

import os
import re
from pathlib import Path

from mkdocs.structure.files import File

ROOT = Path(__file__).resolve().parents[2]
DOCS = ROOT / "docs"
LINK = re.compile(r"(?<=]\()(?!https:)[^)#\s]+")
ITEM = re.compile(r" *(\d+\.|-) ")
OUTSIDE_PAGES = {ROOT / "README.md": "overview.md", ROOT / "CHANGELOG.md": "changelog.md"}


def on_config(config):
    """Takes the navigation from the sections and tables of the manual's index."""
    config.nav = [{"Contents": "README.md"}]
    for section in (DOCS / "README.md").read_text("utf-8").split("\n## ")[1:]:
        title = section.splitlines()[0].split(". ", 1)[-1]
        rows = re.findall(r"(?m)^\| \[(.+?)]\((.+?)\)", section)
        pages = [{name: site_path((DOCS / link).resolve())} for name, link in rows]
        config.nav.append({title: pages})


def on_files(files, config):
    """Adds the files outside the manual's directory to which its pages link."""
    linked = {
        (page.parent / link).resolve()
        for page in [*DOCS.rglob("*.md"), *OUTSIDE_PAGES]
        for link in LINK.findall(page.read_text("utf-8"))
    }
    for path in sorted(linked):
        if path.is_file() and not path.is_relative_to(DOCS):
            files.append(File.generated(config, site_path(path), abs_src_path=str(path)))


def on_page_markdown(markdown, page, **_):
    source = Path(page.file.abs_src_path).resolve()

    def relink(link):
        target = site_path((source.parent / link[0]).resolve())
        return os.path.relpath(target, os.path.dirname(site_path(source)) or ".")

    return "\n".join(widen_lists(LINK.sub(relink, markdown).splitlines()))


def site_path(path):
    """Returns where a file lies in the site. Examples get a suffix that browsers display."""
    if path.is_relative_to(DOCS):
        return path.relative_to(DOCS).as_posix()
    return OUTSIDE_PAGES.get(path, f"{path.relative_to(ROOT).as_posix()}.txt")


def widen_lists(lines):
    """Indents the content of list items by four spaces, and puts a blank line before each item.

    GitHub needs neither, but without them MkDocs ends a list at its first code block.
    """
    margins = []
    fenced = False
    for line in lines:
        item = None if fenced else ITEM.match(line)
        if line.strip() and not fenced:
            indent = len(line) - len(line.lstrip())
            margins = [margin for margin in margins if margin <= indent]
        if item:
            yield ""
        yield "    " * len(margins) + line[margins[-1] :] if margins else line
        if item:
            margins.append(item.end())
        if line.lstrip().startswith("```"):
            fenced = not fenced
