#!/usr/bin/env python3
"""Adds up the test reports of all modules. Usage: totals.py MAVEN-STATUS REQUIRE-ALL (1: a skipped test is a failure)"""
import glob
import os
import sys
import xml.etree.ElementTree as xml


def reason(skip):
    text = (skip.get("message") or skip.text or "no reason given").strip()
    return text.split("\n")[0].split("Assumption failed: ")[-1]


def report_failure(case: xml.Element) -> bool:
    problems = case.findall("failure") + case.findall("error")
    for problem in problems:
        print(f"FAILED {case.get('classname')}.{case.get('name')}")
        for line in (problem.text or "").strip().splitlines()[:12]:
            print(f"    {line[:300]}")
    return bool(problems)


def report_left_out() -> set[str]:
    """The end-to-end classes for which the rotation had no time."""
    path = "target/rotation/left-out"
    if not os.path.exists(path):
        return set()
    with open(path) as file:
        kinds = {name: kind for name, kind in (line.split() for line in file)}
    for wanted, title in (("optional", "left out"), ("required", "LEFT OUT although their code has changed")):
        names = sorted(name.split(".")[-1] for name, kind in kinds.items() if kind == wanted)
        if names:
            print(f"{title}: {' '.join(names)}")
    return set(kinds)


def main(maven_status, require_all):
    run = failed = skipped = 0
    left_out = report_left_out()
    for kind in ("surefire", "failsafe"):
        for report in sorted(glob.glob(f"*/target/{kind}-reports/TEST-*.xml")):
            for case in xml.parse(report).getroot().iter("testcase"):
                if case.get("classname") in left_out:
                    continue
                run += 1
                failed += report_failure(case)
                skip = case.find("skipped")
                if skip is not None:
                    skipped += 1
                    print(f"skipped {case.get('classname')}.{case.get('name')}: {reason(skip)}")
    if maven_status != "0" and not failed:
        print("the build failed outside the tests: see above")
    if require_all == "1" and skipped:
        print("a skipped test counts as failed here (FCI_REQUIRE_ROOT=1)")
    print(f"{run - failed - skipped} passed, {failed} failed, {skipped} skipped")
    # No test at all is not a success: the reports may be somewhere else.
    return 1 if failed or run == 0 or require_all == "1" and skipped else 0


sys.exit(main(*sys.argv[1:]))
