#!/usr/bin/env python3
"""Lists the source lines that are too long. Lines that are older than this check are exempt."""
import re
import subprocess
import sys

MAX_COLUMNS = 120
LAST_UNCHECKED_COMMIT = "3df0ff7b"
SOURCES = ["*.java", "*.proto", "*.py", "*.js", "*.mjs", "*.sh", "*.pl", ".ci", "scripts", "*/src/*/fci-*",
           "acceptance/src/test/resources/lab", ":!*.json", ":!*.xml"]


def git(*arguments: str) -> list[str]:
    return subprocess.run(["git", *arguments, "--", *SOURCES], check=True, stdout=subprocess.PIPE, text=True,
                          errors="replace").stdout.split("\n")


def new_lines() -> list[tuple[str, int, str]]:
    found = []
    path, number = "", 0
    for line in git("diff", "--find-renames", "--unified=0", "--no-color", "--no-ext-diff", "--no-prefix",
                    LAST_UNCHECKED_COMMIT):
        if line.startswith("+++ "):
            path = line[4:]
        elif hunk := re.match(r"@@ \S+ \+(\d+)", line):
            number = int(hunk[1])
        elif line.startswith("+"):
            found.append((path, number, line[1:]))
            number += 1
    for path in filter(None, git("ls-files", "--others", "--exclude-standard")):
        with open(path, errors="replace") as file:
            found += [(path, number, text.rstrip("\n")) for number, text in enumerate(file, 1)]
    return found


def main() -> int:
    long_lines = [line for line in new_lines() if len(line[2]) > MAX_COLUMNS]
    for path, number, text in long_lines:
        print(f"{path}:{number}: the line has {len(text)} columns; the limit is {MAX_COLUMNS}")
    return 1 if long_lines else 0


sys.exit(main())
