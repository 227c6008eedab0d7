#!/usr/bin/env python3
"""Prints the third-party notices of a package. Usage: notices.py JARS JDK

JARS is a file with the class path of the shipped jars in the local Maven repository, where their POMs name their
licences. Fails if a licence text or a required copyright notice is missing, so that no new library ships without one.
"""
import configparser
import re
import sys
import zipfile
from pathlib import Path
from xml.etree import ElementTree

LICENSES = Path(__file__).parent / "licenses"
DASHBOARD_LICENSES = Path(__file__).parent / "../ratis-server/src/main/resources/dashboard/vendor/LICENSES.txt"
COMMON_LICENSES = Path("/usr/share/common-licenses")
# POMs spell the name of one licence in many ways.
TEXTS = {
    r"Apache.*2\.0": COMMON_LICENSES / "Apache-2.0",
    r"LGPL-2\.1": COMMON_LICENSES / "LGPL-2.1",
    r"EPL-2\.0": LICENSES / "EPL-2.0.txt",
    r"\bMIT\b": LICENSES / "MIT.txt",
    r"BSD-3-Clause": LICENSES / "BSD-3-Clause.txt",
    r"Bouncy Castle": LICENSES / "Bouncy-Castle.txt",
}
NEED_COPYRIGHT = {"MIT.txt", "BSD-3-Clause.txt"}
LEGAL_FILE = re.compile(r"(META-INF/(licenses?/)?)?(LICEN[CS]E|NOTICE|COPYING)[^/]*", re.IGNORECASE)


def read_pom(path: Path) -> tuple[str, list[str]]:
    """Returns the group ID and the names of the licences; a POM may inherit both."""
    pom = ElementTree.parse(path).getroot()
    parent_group, parent, version = (pom.findtext("{*}parent/{*}" + key, "") for key in ("groupId", "artifactId", "version"))
    group = pom.findtext("{*}groupId", parent_group)
    names = [" ".join((name.text or "").split()) for name in pom.findall("{*}licenses/{*}license/{*}name")]
    if not names and parent:
        repository = path.parents[group.count(".") + 3]
        names = read_pom(repository.joinpath(*parent_group.split("."), parent, version, f"{parent}-{version}.pom"))[1]
    return group, names


def legal_files(jar: Path) -> dict[str, str]:
    with zipfile.ZipFile(jar) as archive:
        return {name: archive.read(name).decode(errors="replace") for name in sorted(archive.namelist()) if LEGAL_FILE.fullmatch(name)}


def heading(title: str) -> str:
    return f"\n{'=' * 79}\n{title}\n{'=' * 79}\n"


def libraries(jars: list[Path]) -> str:
    settings = configparser.ConfigParser()
    settings.read_string((LICENSES / "copyrights.ini").read_text())
    lines = [heading("Libraries in lib/")]
    sources: dict[str, list[str]] = {}
    for jar in jars:
        group, names = read_pom(jar.with_name(f"{jar.parents[1].name}-{jar.parent.name}.pom"))
        if not names:
            sys.exit(f"notices.py: the POM of {jar.name} names no licence")
        included = legal_files(jar)
        copyright_line = settings["copyrights"].get(group)
        lines += [jar.name, f"    Maven group: {group}", f"    Licence: {'; '.join(names)}"]
        lines += [f"    {copyright_line}"] if copyright_line else []
        for name, text in included.items():
            sources.setdefault(text.strip(), []).append(f"{name} in {jar.name}")
        if any("LICEN" in name.upper() for name in included):
            continue
        for name in names:
            path = next((path for pattern, path in TEXTS.items() if re.search(pattern, name)), None)
            if path is None:
                sys.exit(f"notices.py: no text for the licence '{name}' of {jar.name}; add it to {LICENSES} and to TEXTS")
            if path.name in NEED_COPYRIGHT and not copyright_line:
                sys.exit(f"notices.py: no copyright notice for {jar.name}; add {group} to {LICENSES}/copyrights.ini")
            sources.setdefault(path.read_text(encoding="utf-8").strip(), []).append(f"{name}, for {jar.name}")
    for text, users in sources.items():
        lines += [heading("\n".join(users)), text]
    return "\n".join(lines)


def dashboard() -> str:
    return "\n".join([heading("JavaScript libraries of the dashboard, from npm, in the fci-server jar"),
                      DASHBOARD_LICENSES.read_text(encoding="utf-8")])


def runtime(jdk: Path) -> str:
    release = dict(re.findall(r'^(\w+)="(.*)"$', (jdk / "release").read_text(), re.MULTILINE))
    notice = jdk / "NOTICE"
    return "\n".join([
        heading("Java runtime in runtime/"),
        f"OpenJDK {release['JAVA_VERSION']}, built by {release.get('IMPLEMENTOR', 'an unnamed vendor')}",
        "    Licence: GNU General Public License, version 2, with the Classpath Exception",
        f"    Source: {release.get('SOURCE_REPO', 'https://github.com/openjdk')}",
        "    The licence texts and the notices of its components are in runtime/legal/.",
        "\n" + notice.read_text(encoding="utf-8") if notice.exists() else "",
    ])


def main() -> None:
    class_path, jdk = map(Path, sys.argv[1:])
    jars = [Path(entry) for entry in class_path.read_text().strip().split(":")]
    third_party = sorted((jar for jar in jars if not jar.name.startswith("fci-")), key=lambda jar: jar.name)
    introduction = ("Third-party notices\n\nFCI includes the following software. Paths are relative to the installation directory.\n"
                    "The sources of the Java libraries are published on Maven Central. The class files of picocli were converted\n"
                    "from the Java 5 to the Java 6 format; the other libraries are unmodified.")
    sys.stdout.buffer.write("\n".join([introduction, runtime(jdk), libraries(third_party), dashboard(), ""]).encode())


if __name__ == "__main__":
    main()
