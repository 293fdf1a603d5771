"""Tests drawn exporters with Waggle, and compares its verdicts with the ones that they deserve.

It prints a line for each draw that is not right, and keeps its folder. The exit code is 1 if there
was a false alarm, a false pass or a wrong reason, or if too few draws were right."""

import argparse
import json
import os
import shlex
import shutil
import subprocess
import sys
import tempfile
from collections import Counter
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any, NamedTuple
from unittest import SkipTest

import drawn_expectations
import drawn_settings
import drawn_sinks
from drawn_description import draw

sys.path.append(str(Path(__file__).resolve().parents[2] / "script/lib"))
from searches import RightVerdicts  # type: ignore

Json = dict[str, Any]

HERE = Path(__file__).resolve().parent
RIGHT, FALSE_ALARM, FALSE_PASS = "right", "false alarm", "false pass"
NO_VERDICT, NOT_PROVOKED, NO_SERVER = "no verdict", "not provoked", "no server"
WRONG_REASON, KNOWN_MISS = "wrong reason", "known miss"
WRONG = (FALSE_ALARM, FALSE_PASS, WRONG_REASON)
CLASSES = (RIGHT, *WRONG, KNOWN_MISS, NO_VERDICT, NOT_PROVOKED, NO_SERVER)
# An early acknowledgement contradicts these cases even if nothing is lost in the end.
ABOUT_ACKNOWLEDGEMENTS = {"each-acknowledgement", "kill-at-acknowledge"}


class Outcome(NamedTuple):
    kind: str
    reason: str


def classify_failures(description: Json, failed: list[Json], witnessed: set[str]) -> Outcome:
    for case in failed if witnessed else []:
        if not drawn_expectations.explains(description["defect"]["name"], case["failure"]):
            return Outcome(WRONG_REASON, f"{case['failure']}: {case['happened']}")
    reason = f"{failed[0]['name']}: {failed[0]['happened']}"
    return Outcome(RIGHT if witnessed else FALSE_ALARM, reason)


def classify(description: Json, code: int, card: Json, witnessed: set[str]) -> Outcome:
    """`witnessed` has the kinds of lines in the witness file."""
    cases = card.get("situations", [])
    failed = [case for case in cases if case["verdict"] == "failed"]
    passed = {case["name"] for case in cases if case["verdict"] == "passed"}
    untested = [case for case in cases if case["verdict"] == "skipped" and case.get("applies")]
    if failed and (code == 1 or not witnessed):
        return classify_failures(description, failed, witnessed)
    if code == 0 and "damage" in witnessed:  # also if a case excuses it as not tested
        excuses = [f"{case['name']}: {case['happened']}" for case in untested]
        kind = KNOWN_MISS if drawn_expectations.is_known_miss(description) else FALSE_PASS
        return Outcome(kind, ", ".join(excuses or sorted(passed)))
    # For a defect, the first case after `steady` decides, and others only add chances.
    deciding = description["cases"][: 2 if description["defect"] else None]
    untested = [each for each in untested if each["name"] in deciding]
    untested = [each for each in untested if "known_failure" not in each]
    if untested:
        return Outcome(NO_VERDICT, f"{untested[0]['name']}: {untested[0]['happened']}")
    if code != 0:
        return Outcome(NO_VERDICT, f"exit code {code}: {card.get('headline', 'no card')}")
    if description["defect"] is None:
        return Outcome(RIGHT, "passed")
    is_contradicted = witnessed and passed & ABOUT_ACKNOWLEDGEMENTS
    return Outcome(FALSE_PASS if is_contradicted else NOT_PROVOKED, ", ".join(sorted(passed)))


def card_command(
    waggle: str, description: Json, folder: Path, sink: drawn_sinks.Setup
) -> list[str]:
    options, args = sink
    command = [waggle, "test", "--quick"]
    if not description.get("whole_card"):
        command += ["--only", ",".join(description["cases"])]
    for entry in drawn_expectations.known_failures(description):
        command += ["--known-failure", entry]
    if "version" in description:
        command += ["--zeebe-version", description["version"]]
    command += ["--seed", str(description["seed"]), "--shrink", "off", "--no-code-coverage"]
    command += ["-j", "1", "--quiet", "--format", "json", "--out", str(folder / "card")]
    if description["defect"]:
        command.append("--fail-fast")
    elif description["read_by"] in ("database", "rows") and not description.get("whole_card"):
        command.append("--require-complete")
    command += [*options, "--args", json.dumps(args | {"draw": str(folder)})]
    if "order" in description:
        command += ["--order", description["order"]]
    if "setting" in description:
        with drawn_sinks.STARTING:
            return command + drawn_settings.compiled(description, folder)
    return [*command, "--", sys.executable, str(HERE / "drawn_program.py")]


def environment_of(description: Json, folder: Path) -> dict[str, str]:
    # The exporter starts often, so its modules are compiled once.
    environment = os.environ | {"PYTHONPYCACHEPREFIX": str(folder.parent / "bytecode")}
    environment.pop("PYTHONDONTWRITEBYTECODE", None)
    return environment | ({"WAGGLE_TODAY": description["today"]} if "today" in description else {})


def run_draw(waggle: str, description: Json, folder: Path) -> Outcome:
    """`folder` must be absolute and new."""
    folder.mkdir(parents=True)
    (folder / "description.json").write_text(json.dumps(description, indent=1) + "\n")
    with drawn_sinks.prepared(description) as sink, (folder / "log").open("w") as log:
        command = card_command(waggle, description, folder, sink)
        print(shlex.join(command), file=log, flush=True)
        environment = environment_of(description, folder)
        done = subprocess.run(command, env=environment, stdout=subprocess.PIPE, stderr=log)
    (folder / "card.json").write_bytes(done.stdout)
    witness = folder / "witness"
    lines = witness.read_text().splitlines() if witness.exists() else []
    card = json.loads(done.stdout or "{}")
    return classify(description, done.returncode, card, {line.split(":")[0] for line in lines})


def report_draw(options: argparse.Namespace, seed: int) -> str:
    description, folder = draw(seed), options.out / str(seed)
    if options.chosen_cases:
        description["whole_card"] = False
    try:
        outcome = run_draw(options.waggle, description, folder)
    except SkipTest as error:
        outcome = Outcome(NO_SERVER, str(error))
    if outcome.kind != RIGHT or options.verbose:
        defect = description["defect"]["name"] if description["defect"] else "correct"
        subject = f"{defect}, {description['server']} by {description['read_by']}"
        script = os.path.relpath(__file__)
        command = shlex.join([sys.executable, script, options.waggle, str(seed)])
        command += " --chosen-cases" * options.chosen_cases
        reason = " ".join(outcome.reason.split())[:200]
        sys.stdout.write(f"{outcome.kind}: {command}  # {subject}; {reason}\n")
        sys.stdout.flush()
    else:
        shutil.rmtree(folder)
    return outcome.kind


def seed_range(text: str) -> range:
    first, _, last = text.partition("..")
    seeds = range(int(first), int(last or first) + 1)
    if not seeds or seeds[0] < 0:
        raise argparse.ArgumentTypeError("it must be like 7 or 1..40")
    return seeds


def parse_arguments() -> argparse.Namespace:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("waggle", help="the program")
    parser.add_argument("seeds", type=seed_range, nargs="+", help="such as 7 or 1..40")
    parser.add_argument("-j", type=int, default=1, help="draws at a time; default: 1")
    parser.add_argument("--out", type=Path, default=Path("build/search"), help="for a new folder")
    parser.add_argument("--verbose", action="store_true", help="print and keep right draws too")
    parser.add_argument("--chosen-cases", action="store_true", help="run no whole quick card")
    return parser.parse_intermixed_args()


def summarise(kinds: dict[int, str]) -> tuple[str, bool]:
    """Returns the last lines for these results by seed, and whether the batch passes."""
    counts = Counter(kinds.values())
    shares = (f"{counts[kind]} {kind} ({counts[kind] / len(kinds):.1%})" for kind in CLASSES)
    defective, correct = rates = RightVerdicts("defective"), RightVerdicts("correct")
    for seed, kind in kinds.items():
        rate = defective if draw(seed)["defect"] else correct
        rate.right += kind == RIGHT
        rate.total += kind != NO_SERVER
    passes = all(rate.is_acceptable() for rate in rates) and not counts.keys() & set(WRONG)
    return f"{len(kinds)} draws: {', '.join(shares)}\n{defective}\n{correct}", passes


def main() -> int:
    options = parse_arguments()
    options.out.mkdir(parents=True, exist_ok=True)
    options.out = Path(tempfile.mkdtemp(prefix="drawn-", dir=options.out)).resolve()
    seeds = sorted({seed for seeds in options.seeds for seed in seeds})
    with ThreadPoolExecutor(options.j) as pool:
        kinds = list(pool.map(lambda seed: report_draw(options, seed), seeds))
    shutil.rmtree(options.out / "bytecode", ignore_errors=True)
    summary, passes = summarise(dict(zip(seeds, kinds, strict=True)))
    print(f"{summary}\nFolders: {options.out}")
    return 0 if passes else 1


if __name__ == "__main__":
    sys.exit(main())
