#!/usr/bin/python3
"""Measures the present commit, and writes the tables and charts of docs/performance.md. Run by "dev bench report".

Usage: report.py RELEASE [SECTION...]. The comparison with the dist/ directory RELEASE goes to standard output only.
The output of each finished step stays in target/bench/COMMIT, so an interrupted run continues where it stopped.
"""
import html
import math
import os
import re
import statistics
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path

DOCS = Path("docs")
RELEASE = "RELEASE"
STEPS = {
    "crash": f"peers --only fci-vm,fci-fast,release,keepalived --case host-lost --release {RELEASE}",
    "pacemaker": "peers --only pacemaker --case host-lost --runs 3",
    "peers": f"peers --only fci-vm,release,keepalived,pacemaker --case move,idle,killed --runs 3 --release {RELEASE}",
    "slowest": "peers --only fci-vm --case slowest",
    "crowded": "peers --only fci-vm --case crowded --moves 3",
    "waiting-clients": "peers --only fci-vm --case resets,connections",
    "traffic": "peers --only fci-vm,keepalived --case traffic",
    "full-node": f"scale --only online --all-online 1,600 --case failover --release {RELEASE}",
    "apply": f"scale --only apply --release {RELEASE}",
    "writes": f"api --clients 64 --warm-up 0 --seconds 12 --runs 3 --release {RELEASE}",
    "postgres": f"peers --case postgres --load idle --measure faults --runs 3 --release {RELEASE}",
    "busy-postgres": f"peers --case postgres --load busy --release {RELEASE}",
}
# Any other section needs only the step of its own name.
STEPS_OF_SECTION = {"failover": ["crash", "pacemaker", "peers"], "moves": ["peers"], "idle": ["peers"]}

# The labels of the page, and the names under which the benchmarks record their samples.
Names = dict[str, str]
PEERS = {"FCI": "FCI vm", "keepalived": "keepalived", "Pacemaker": "Pacemaker"}
TABLES: dict[str, tuple[Names, Names]] = {
    "failover": ({"FCI": "FCI vm", "FCI, fast": "FCI fast", **PEERS}, {
        "Host crash, ms": "host lost: outage, ms",
        "Crash of a host that is also the leader, ms": "host lost, owner leads: outage, ms",
        "Cluster software killed, ms": "cluster processes killed: outage, ms"}),
    "slowest": ({"FCI": "FCI vm"}, {
        "Crash of the owner and leader, ms": "repeated crashes, owner leads: outage, ms"}),
    "crowded": ({"FCI": "FCI vm"}, {
        "Planned move, quiet hosts, ms": "quiet hosts, move: outage, ms",
        "Planned move, crowded hosts, ms": "crowded hosts, move: outage, ms",
        "Host loss, quiet hosts, ms": "quiet hosts, host lost: outage, ms",
        "Host loss, crowded hosts, ms": "crowded hosts, host lost: outage, ms"}),
    "waiting-clients": ({"FCI": "FCI vm"}, {
        "Clients reset within 5 s, of 50,000": "waiting clients reset within 5 s",
        "Host loss for a new client, without them, ms": "host lost without waiting clients: outage, ms",
        "Host loss for a new client, with them, ms": "host lost with waiting clients: outage, ms"}),
    "traffic": ({"FCI": "FCI vm", "keepalived": "keepalived"}, {
        name: name for addresses in ("1 address", "200 addresses")
        for rate in ("requests per second", "throughput, Gbit/s")
        for name in (f"{addresses}: {rate}", f"{addresses}: {rate}, % of the control")}),
    "moves": (PEERS, {
        "Planned move, ms": "later move: outage, ms",
        "A cluster's first move, ms": "first move after a start: outage, ms"}),
    "idle": (PEERS, {
        "Idle node, % of one CPU": "idle node: % of a processor",
        "Idle node, RSS in MB": "idle node: RSS, MB",
        "Packets sent per second": "idle node: packets sent a second",
        "Wake-ups per second of a standby": "quietest idle node: wake-ups per second"}),
    "full-node": ({"One group": "1 online", "600 groups": "600 online"}, {
        "The group with the highest priority, ms": "host lost, the group with the highest priority: outage, ms",
        "The last group, for its client, ms": "host lost, the last of its groups: outage for its client, ms",
        "The same by FCI's record, ms": "host lost, the last of its groups: outage by FCI's record, ms",
        "Restart of that node until it answers, ms": "start of that node until it answers, ms"}),
    "apply": ({"100 groups": "100 new groups", "1,000 groups": "1000 new groups"},
              {"`fci apply`, s": "`fci apply`, s"}),
    "postgres": ({"FCI": "FCI lan", "Patroni": "Patroni"}, {
        "The primary's host is lost, ms": "idle: primary's host lost, ms",
        "Switchover, ms": "idle: switchover, ms",
        "A standby's host is lost, ms": "idle: standby's host lost, ms",
        "A partition of all nodes for 2 s, ms": "idle: 2 s partition of all nodes, ms",
        "Acknowledged rows lost": "acknowledged rows lost"}),
    "busy-postgres": ({"FCI": "FCI lan", "Patroni": "Patroni"}, {
        "The primary's host is lost, ms": "busy: primary's host lost, ms",
        "Switchover, ms": "busy: switchover, ms",
        "Commits per second, without a rate limit": "busy: commits per second",
        "Acknowledged rows lost": "busy: acknowledged rows lost"}),
    "writes": ({"FCI": "FCI", "etcd": "etcd"}, {
        "Writes per second": "64 clients: writes a second",
        "Median latency, ms": "64 clients: median latency, ms"}),
}
# The worst sample of these is the smallest.
SHOW_MINIMUM = {"waiting clients reset within 5 s"}
BLOCK = re.compile(r"(<!-- measured: (\S+) -->\n)(.*?)(<!-- end measured -->)", re.S)
# The title of each panel, with its table and row.
CHART = {"Host crash, ms": ("failover", 0), "Planned move, ms": ("moves", 0), "Idle node, % of one CPU": ("idle", 0),
         "Idle node, MB": ("idle", 1), "PostgreSQL failover, ms": ("postgres", 0),
         "API writes per second (more is better)": ("writes", 0)}
PANEL_WIDTH, PANEL_HEIGHT, LABEL_WIDTH, BAR_WIDTH, BAR_PITCH = 410, 160, 100, 270, 24


@dataclass
class Cell:
    values: list[float] = field(default_factory=list)
    flaws: Counter[str] = field(default_factory=Counter)
    show_minimum: bool = False

    def __str__(self) -> str:
        if len(self.values) < 2:
            text = "".join(map(figure, self.values))
        else:
            extreme = f"at least {figure(min(self.values))}" if self.show_minimum else figure(max(self.values))
            text = f"**{figure(statistics.median(self.values))}** / {extreme} ({len(self.values)})"
        return text + "".join(f", {flaw} in {count}" for flaw, count in self.flaws.items())


Cells = dict[tuple[str, str], Cell]


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 or value == 0 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def built_commit() -> str:
    """Not the checkout's commit, because this script changes the documentation."""
    return Path("dist/lib/commit").read_text().strip()


def measure(directory: Path, step: str, release: str) -> None:
    samples = directory / f"{step}.tsv"
    if not samples.exists():
        arguments = [release if word == RELEASE else word for word in STEPS[step].split()]
        unfinished = samples.with_suffix(".unfinished")
        unfinished.write_text("")
        with open(directory / f"{step}.md", "w") as output:
            subprocess.run(["scripts/bench/run", *arguments, "--no-build"], check=True, stdout=output,
                           env={**os.environ, "FCI_BENCH_SAMPLES": str(unfinished.resolve())})
        if built_commit() != directory.name:
            sys.exit(f"report: dist/ was rebuilt during the run; build {directory.name} again to continue")
        unfinished.rename(samples)


def steps_of(section: str) -> list[str]:
    return STEPS_OF_SECTION.get(section, [section])


def read(directory: Path, section: str) -> tuple[Cells, list[str]]:
    """Returns the section's samples, and the rows that compare its figures with a target or the release."""
    subjects, measures = TABLES[section]
    cells: Cells = {}
    comparisons = []
    for step in steps_of(section):
        for line in (directory / f"{step}.tsv").read_text().splitlines():
            kind, name, subject, value = line.split("\t")
            if name not in measures.values() or subject not in subjects.values():
                continue
            if kind == "target":
                comparisons.append(value)
            elif kind == "flaw":
                cells[name, subject].flaws[value] += 1
            else:
                cells.setdefault((name, subject), Cell(show_minimum=name in SHOW_MINIMUM)).values.append(float(value))
    return cells, comparisons


def machine(directory: Path, section: str) -> str:
    return (directory / f"{steps_of(section)[0]}.md").read_text().splitlines()[-1]


def markdown(header: list[str], rows: list[list[str]]) -> str:
    lines = ["| " + " | ".join(row) + " |" for row in [header, *rows]]
    return "\n".join([lines[0], "|---" * len(header) + "|", *lines[1:]])


def table(cells: Cells, subjects: Names, measures: Names) -> str:
    for name in measures.values():
        if not any((name, subject) in cells for subject in subjects.values()):
            sys.exit(f"report: no benchmark has recorded '{name}'")
    return markdown(["", *subjects], [[label, *(str(cells.get((name, subject), "")) for subject in subjects.values())]
                                      for label, name in measures.items()])


def panel(title: str, bars: dict[str, float]) -> str:
    unit = 10 ** math.floor(math.log10(max(bars.values()) / 4))
    step = next(unit * factor for factor in (1, 2, 5, 10) if 4 * unit * factor >= max(bars.values()))
    ticks = math.ceil(max(bars.values()) / step)
    bottom = 32 + BAR_PITCH * len(bars)
    parts = [f'<text x="{LABEL_WIDTH}" y="20" font-weight="bold">{html.escape(title)}</text>']
    for tick in range(ticks + 1):
        x = LABEL_WIDTH + BAR_WIDTH * tick // ticks
        parts.append(f'<path d="M{x} 30V{bottom}" stroke="#ddd"/>'
                     f'<text x="{x}" y="{bottom + 14}" text-anchor="middle" fill="#555">{tick * step:,g}</text>')
    for row, (label, value) in enumerate(bars.items()):
        y, width = 35 + BAR_PITCH * row, max(2, round(BAR_WIDTH * value / (ticks * step)))
        colour = "#1f6feb" if label.startswith("FCI") else "#8c959f"
        parts.append(f'<text x="{LABEL_WIDTH - 8}" y="{y + 13}" text-anchor="end">{html.escape(label)}</text>'
                     f'<rect x="{LABEL_WIDTH}" y="{y}" width="{width}" height="17" fill="{colour}"/>')
    return "\n".join(parts)


def medians(block: str, row: int) -> dict[str, float]:
    """Reads a row of a table on the page, which may be from an earlier run."""
    lines = [line.split("|")[2:-1] for line in block.splitlines() if line.startswith("| ")]
    return {label.strip(): float(cell.split()[0].strip("*,").replace(",", ""))
            for label, cell in zip(lines[0], lines[1 + row]) if cell.strip()}


def chart(page: str) -> str:
    blocks = {block[2]: block[3] for block in BLOCK.finditer(page)}
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{2 * PANEL_WIDTH}" height="{3 * PANEL_HEIGHT}"'
             ' font-family="sans-serif" font-size="13">\n<rect width="100%" height="100%" fill="white"/>']
    for index, (title, (name, row)) in enumerate(CHART.items()):
        parts.append(f'<g transform="translate({index % 2 * PANEL_WIDTH} {index // 2 * PANEL_HEIGHT})">\n'
                     f'{panel(title, medians(blocks[name], row))}\n</g>')
    return "\n".join(parts) + "\n</svg>\n"


def rewrite(blocks: dict[str, str]) -> None:
    file = DOCS / "performance.md"
    page = BLOCK.sub(lambda old: f"{old[1]}\n{blocks[old[2]]}\n\n{old[4]}" if old[2] in blocks else old[0],
                     file.read_text())
    svg = chart(page)
    file.write_text(page)
    (DOCS / "performance.svg").write_text(svg)


def main() -> None:
    release, *named = sys.argv[1:]
    for section in named:
        if section not in TABLES:
            sys.exit(f"report: there is no section '{section}' ({' '.join(TABLES)})")
    sections = [section for section in TABLES if section in named or not named]
    commit = built_commit()
    if commit.endswith("-dirty"):
        sys.exit("report: commit your changes and build again, so that the figures describe one commit")
    directory = Path("target/bench", commit)
    directory.mkdir(parents=True, exist_ok=True)
    blocks = {}
    rows = []
    for section in sections:
        for step in steps_of(section):
            measure(directory, step, release)
        cells, comparisons = read(directory, section)
        rows += comparisons
        blocks[section] = table(cells, *TABLES[section])
    if len(sections) == len(TABLES):
        blocks["machine"] = machine(directory, sections[0])
    else:
        # The page's own line still describes the other sections.
        blocks = {section: f"{text}\n\n{machine(directory, section)}" for section, text in blocks.items()}
    print(markdown(["min / **median** / max (samples)", "measured", "reference", "ratio", "target", "result"],
                   [[row] for row in rows]))
    rewrite(blocks)


if __name__ == "__main__":
    main()
