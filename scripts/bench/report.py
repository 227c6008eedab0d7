#!/usr/bin/python3
"""Measures the present commit, and writes the tables and charts of docs/performance.md. Run by "dev bench report".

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
STEPS = {
    "crash": "peers --only fci-vm,fci-fast,keepalived --case host-lost",
    "pacemaker": "peers --only pacemaker --case host-lost --runs 3",
    "peers": "peers --only fci-vm,keepalived,pacemaker --case move,idle,killed --runs 3",
    "full-node": "scale --only online --all-online 1,600 --case failover --release target/release/8e47cbb4/dist",
    "apply": "scale --only apply",
    "writes": "api --clients 64 --warm-up 0 --seconds 12 --runs 3 --release target/release/18084d3/dist",
    "postgres": "peers --case postgres --load idle --measure faults --runs 3",
    "busy-postgres": "peers --case postgres --load busy",
}

# The labels of the page, and the names under which the benchmarks record their samples.
Names = dict[str, str]
PEERS = {"FCI": "FCI vm", "keepalived": "keepalived", "Pacemaker": "Pacemaker"}
TABLES: dict[str, tuple[Names, Names]] = {
    "failover": ({"FCI": "FCI vm", "FCI, fast": "FCI fast", **PEERS}, {
        "Host crash, ms": "host lost: outage, ms",
        "Crash of a host that is also the leader, ms": "host lost, owner leads: outage, ms",
        "Cluster software killed, ms": "cluster processes killed: outage, ms"}),
    "moves": (PEERS, {
        "Planned move, ms": "later move: outage, ms",
        "A cluster's first move, ms": "first move after a start: outage, ms"}),
    "idle": (PEERS, {
        "Idle node, % of one CPU": "idle node: % of a processor",
        "Idle node, RSS in MB": "idle node: RSS, MB",
        "Packets sent per second": "idle node: packets sent a second",
        "Wake-ups per second of a standby": "quietest idle node: wake-ups per second"}),
    "full-node": ({"One group": "1 online", "600 groups": "600 online",
                   "600 groups, release 0.2.0": "600 online, earlier release"}, {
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
    "writes": ({"FCI": "FCI", "Release 0.1.0": "earlier release", "etcd": "etcd"}, {
        "Writes per second": "64 clients: writes a second",
        "Median latency, ms": "64 clients: median latency, ms"}),
}
# The title of each panel, with its table and row.
CHART = {"Host crash, ms": ("failover", 0), "Planned move, ms": ("moves", 0), "Idle node, % of one CPU": ("idle", 0),
         "Idle node, MB": ("idle", 1), "PostgreSQL failover, ms": ("postgres", 0),
         "API writes per second (more is better)": ("writes", 0)}
PANEL_WIDTH, PANEL_HEIGHT, LABEL_WIDTH, BAR_WIDTH, BAR_PITCH = 410, 160, 100, 270, 24


@dataclass
class Cell:
    values: list[float] = field(default_factory=list)
    flaws: Counter[str] = field(default_factory=Counter)

    def __str__(self) -> str:
        if len(self.values) < 2:
            text = "".join(map(figure, self.values))
        else:
            text = f"**{figure(statistics.median(self.values))}** / {figure(max(self.values))} ({len(self.values)})"
        return text + "".join(f", {flaw} in {count}" for flaw, count in self.flaws.items())


Cells = dict[tuple[str, str], Cell]


def figure(value: float) -> str:
    return f"{value:,.0f}" if value >= 100 or value == 0 else f"{value:.1f}" if value >= 1 else f"{value:.2f}"


def built_commit() -> str:
    """Not the checkout's commit, because this script changes the documentation."""
    return Path("dist/lib/commit").read_text().strip()


def measure(directory: Path, step: str) -> None:
    samples = directory / f"{step}.tsv"
    if not samples.exists():
        unfinished = samples.with_suffix(".unfinished")
        unfinished.write_text("")
        with open(directory / f"{step}.md", "w") as output:
            subprocess.run(["scripts/bench/run", *STEPS[step].split(), "--no-build"], check=True, stdout=output,
                           env={**os.environ, "FCI_BENCH_SAMPLES": str(unfinished.resolve())})
        if built_commit() != directory.name:
            sys.exit(f"report: dist/ was rebuilt during the run; build {directory.name} again to continue")
        unfinished.rename(samples)


def read(directory: Path) -> tuple[Cells, list[list[str]]]:
    cells: Cells = {}
    targets = []
    for step in STEPS:
        for line in (directory / f"{step}.tsv").read_text().splitlines():
            kind, *fields = line.split("\t")
            if kind == "target":
                targets.append(fields)
            elif kind == "flaw":
                cells[fields[0], fields[1]].flaws[fields[2]] += 1
            else:
                cells.setdefault((fields[0], fields[1]), Cell()).values.append(float(fields[2]))
    return cells, targets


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


def chart(cells: Cells) -> str:
    parts = [f'<svg xmlns="http://www.w3.org/2000/svg" width="{2 * PANEL_WIDTH}" height="{3 * PANEL_HEIGHT}"'
             ' font-family="sans-serif" font-size="13">\n<rect width="100%" height="100%" fill="white"/>']
    for index, (title, (name, row)) in enumerate(CHART.items()):
        subjects, measures = TABLES[name]
        recorded = list(measures.values())[row]
        bars = {label: statistics.median(cells[recorded, subject].values) for label, subject in subjects.items()}
        parts.append(f'<g transform="translate({index % 2 * PANEL_WIDTH} {index // 2 * PANEL_HEIGHT})">\n'
                     f'{panel(title, bars)}\n</g>')
    return "\n".join(parts) + "\n</svg>\n"


def main() -> None:
    commit = built_commit()
    if commit.endswith("-dirty"):
        sys.exit("report: commit your changes first, so that the page describes one commit")
    directory = Path("target/bench", commit)
    directory.mkdir(parents=True, exist_ok=True)
    for step in STEPS:
        measure(directory, step)
    cells, targets = read(directory)
    blocks = {name: table(cells, *names) for name, names in TABLES.items()}
    blocks["targets"] = markdown(["Figure", "Ratio", "Target", "Result"], targets)
    blocks["machine"] = (directory / "crash.md").read_text().splitlines()[-1]
    svg = chart(cells)
    page = DOCS / "performance.md"
    page.write_text(re.sub(r"(<!-- measured: (\S+) -->\n).*?(<!-- end measured -->)",
                           lambda old: f"{old[1]}\n{blocks[old[2]]}\n\n{old[3]}", page.read_text(), flags=re.S))
    (DOCS / "performance.svg").write_text(svg)


if __name__ == "__main__":
    main()
