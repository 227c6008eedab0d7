#!/usr/bin/env python3
"""What a failover of the demo looked like, in words and figures.

answered PROBE VICTIM                     succeeds once another node than VICTIM has answered
ended OPERATIONS VICTIM                   succeeds once the last failover from VICTIM has ended
run PROBE OPERATIONS VICTIM KILLED LED FIGURES   prints one failover and adds it to FIGURES; KILLED in milliseconds since 1970
summary FIGURES                           prints the medians
"""
import datetime
import json
import re
import statistics
import sys


def answered(probe, victim):
    with open(probe, encoding="utf-8") as lines:
        others = [m.group(1) for m in (re.match(r"\S+  (\S+) answers", line) for line in lines) if m and m.group(1) not in ("nobody", victim)]
    return 0 if others else 1


def millis(stamp):
    return round(datetime.datetime.fromisoformat(stamp.replace("Z", "+00:00")).timestamp() * 1000)


def elapsed(step):
    return round(float(step.get("elapsed", "0s").rstrip("s")) * 1000)


def failover(operations, victim):
    listed = operations["operations"] if isinstance(operations, dict) else operations
    found = [o for o in listed if o["kind"] == "KIND_FAILOVER" and o.get("fromNode") == victim]
    return max(found, key=lambda o: o["createTime"], default={})


def ended(operations: str, victim: str) -> int:
    with open(operations, encoding="utf-8") as text:
        return 0 if "endTime" in failover(json.load(text), victim) else 1


def run(probe, operations, victim, killed, led, figures):
    killed = int(killed)
    with open(probe, encoding="utf-8") as lines:
        gap = max(json.loads(lines.read().splitlines()[-1])["gaps"], key=lambda g: g["ms"])
    with open(operations, encoding="utf-8") as text:
        operation = failover(json.load(text), victim)
    lost, online = millis(operation["createTime"]), millis(operation["endTime"])
    starts = [s for s in operation["steps"] if s["action"] == "ACTION_START"]
    detect = next((elapsed(s) for s in operation["steps"] if s["action"] == "ACTION_DETECT"), 0)
    assigned = max(millis(s["startTime"]) for s in operation["steps"] if s["action"] == "ACTION_ASSIGN")
    print(f"    {gap['from']} last responded at {gap['last']}, {gap['to']} first at {gap['first']}: outage {gap['ms']} ms")
    print(f"    since the crash: failure detection {lost - killed} ms"
          f" (no heartbeat for {detect} ms), placement {assigned - lost} ms, start {online - assigned} ms"
          f" ({', '.join(s['target'] + ' ' + str(elapsed(s)) for s in starts)})")
    with open(figures, "a", encoding="utf-8") as out:
        out.write(json.dumps({"led": led == "yes", "ms": gap["ms"]}) + "\n")
    return 0


def summary(figures):
    with open(figures, encoding="utf-8") as lines:
        runs = [json.loads(line) for line in lines]
    print("---")
    for led, words in ((False, "owner was a follower"), (True, "owner was the leader")):
        some = sorted(r["ms"] for r in runs if r["led"] == led)
        if some:
            print(f"outage, {words}: median {round(statistics.median(some))} ms"
                  f" (min {some[0]}, max {some[-1]}, {len(some)} run{'s' if len(some) > 1 else ''})")
    print("the service failed over and kept its name and address.")
    return 0


sys.exit({"answered": answered, "ended": ended, "run": run, "summary": summary}[sys.argv[1]](*sys.argv[2:]))
