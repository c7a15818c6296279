"""Measures Apache Kafka and this broker side by side, and writes a table, JSON, a page with charts, and an SVG chart.

  benchmarks/compare --kafka KAFKA_HOME                              the README's table, by the published method
  benchmarks/compare --kafka KAFKA_HOME --rows durable --output DIR  adds rows to earlier results
  benchmarks/compare --against OTHER_BROKER_HOME --quick --rows ROW  two builds of ours, for tuning

benchmarks/method.md describes the method.
"""
import argparse
import datetime
import functools
import json
import os
import pathlib
import platform
import resource
import subprocess
import time
from collections.abc import Callable, Sequence

from . import java, network, programs, results, rows
from .commands import run_command
from .method import PUBLISHED, Method
from .model import BenchmarkError, Sample, Side, Sizes
from .nodes import Site
from .programs import progress
from .report import front_page, manual, text
from .report.files import write_reports
from .results import Conditions, RowResult
from .rows import Row
from .runner import Plan, Runner

QUICK = Method(warmup=1, seconds=2, pairs=3)
PORTS_PER_SIDE = 20


def main(arguments: Sequence[str]) -> int:
    """Returns 0 if every row is complete, 1 if one failed or the run was interrupted, and 2 if it could not begin."""
    options = _parser().parse_args(arguments)
    return run_command(_list if options.list else _redraw if options.redraw else _compare, options)


def _parser() -> argparse.ArgumentParser:
    parser = argparse.ArgumentParser(prog="benchmarks/compare", description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    add = parser.add_argument
    add("--kafka", type=pathlib.Path, default=os.environ.get("KAFKA_HOME"), help="Apache Kafka's folder (KAFKA_HOME)")
    add("--download-kafka", action="store_true", help="fetch Apache's download with tests/download-kafka, and use that")
    add("--broker", type=pathlib.Path, default=os.environ.get("BROKER_HOME"), help="our folder (BROKER_HOME); otherwise it is published")
    add("--against", type=pathlib.Path, help="another folder of ours in Kafka's place; --kafka then only provides the Java tools")
    add("--once", choices=("kafka", "ours"), help="only one side, and only one sample unless --pairs is given")
    add("--rows", default="headline", help="rows and groups, separated by commas (headline)")
    add("--list", action="store_true", help="print the rows and groups, with their expected minutes")
    add("--output", type=pathlib.Path, help="directory of the results; rows that it holds are kept unless they are run again")
    add("--resume", action="store_true", help="skip the rows that are complete in --output")
    add("--redraw", type=pathlib.Path, metavar="DIR", help="measure nothing; write the table, page and chart of a directory again")
    add("--update-readme", action="store_true", help="with --redraw: replace the results in the README and in results.md")
    add("--results", type=pathlib.Path, metavar="FILE", help="also append every sample to this file, as a line of JSON")
    add("--warmup", type=_not_negative, help=f"least seconds of Kafka's warm-up ({PUBLISHED.warmup})")
    add("--seconds", type=_positive, help=f"length of a slice ({PUBLISHED.seconds})")
    add("--pairs", type=_count, help=f"slices of each side ({PUBLISHED.pairs})")
    add("--long", default="", metavar="ROWS", help="these of the rows get one slice of five minutes a side")
    add("--rounds", type=_count, help="two pairs each")
    add("--quick", action="store_true", help=f"--warmup {QUICK.warmup} --seconds {QUICK.seconds}, which is not the published method")
    add("--topics", type=_count, default=Sizes.topics, help="of the row many-topics")
    add("--partitions", type=_count, default=Sizes.partitions, help="of the row many-partitions; Kafka needs an open file for each")
    add("--idle", type=_positive, default=Sizes.idle_seconds, help="seconds for which nodes with many partitions are watched idling")
    add("--no-start", action="store_true", help="leave the row start out")
    add("--no-build", action="store_true", help="the load generator is built already")
    add("--port", type=_count, default=19492, help=f"the first of {2 * PORTS_PER_SIDE} ports")
    add("--directory", help="where the data directories go (the temporary directory)")
    return parser


def _not_negative(value: str) -> float:
    if not 0 <= float(value) < float("inf"):
        raise argparse.ArgumentTypeError("must be a number that is not negative")
    return float(value)


def _positive(value: str) -> float:
    if _not_negative(value) == 0:
        raise argparse.ArgumentTypeError("must be greater than 0")
    return float(value)


def _count(value: str) -> int:
    return int(_positive(str(int(value))))


def _method(options: argparse.Namespace) -> Method:
    base = QUICK if options.quick else PUBLISHED
    pairs = options.pairs or (2 * options.rounds if options.rounds else 1 if options.once else base.pairs)
    return Method(base.warmup if options.warmup is None else options.warmup, options.seconds or base.seconds, pairs)


def _list(options: argparse.Namespace) -> int:
    site = Site(pathlib.Path(os.devnull), 0)
    plan = Plan({"kafka": site, "ours": site}, _method(options), Sizes(), None)
    for row in rows.ROWS.values():
        print(f"{row.name:24} {plan.expected_seconds(row, previous=row) / 60:4.1f} min  {row.title}; {row.workload.client}")
    for name in rows.GROUPS:
        group = rows.select([name])
        members = "" if name == "all" else " ".join(row.name for row in group)
        print(f"group {name:18} {sum(_expected(plan, group)) / 60:4.0f} min  {members}")
    return 0


def _redraw(options: argparse.Namespace) -> int:
    directory = options.redraw
    if not (stored := results.load(directory)):
        raise BenchmarkError(f"{directory} holds no results")
    write_reports(directory, stored)
    if options.update_readme:
        manual.update_front_page(programs.REPOSITORY / "README.md", stored)
        manual.update(programs.REPOSITORY / "benchmarks" / "results.md", stored)
        progress(f"benchmarks/results.md now has {len(manual.publishable(stored))} of these {len(stored)} rows")
    _print_tables(stored)
    return 0


def _print_tables(stored: Sequence[RowResult]) -> None:
    print(text.markdown(stored))
    if not (obstacles := front_page.obstacles(stored)):
        print(front_page.table(stored))
    elif {row.name for row in rows.GROUPS["headline"]} <= {row.name for row in stored}:
        progress(f"these results do not give the README's table: {'; '.join(obstacles)}")


def _compare(options: argparse.Namespace) -> int:
    selected = rows.select([name for name in options.rows.split(",") if name] or ["headline"])
    if options.resume and not options.output:
        raise BenchmarkError("--resume needs --output")
    if options.update_readme:
        raise BenchmarkError("--update-readme needs --redraw")
    output = options.output or programs.REPOSITORY / "artifacts" / "benchmarks" / f"{datetime.datetime.now():%Y-%m-%d-%H%M%S}"
    stored = results.load(output)
    skipped = {row.name for row in stored if options.resume and row.is_complete and row.is_warm}
    skipped |= {"start"} if options.no_start else set()
    plan = _plan(options)
    of_java = [row.name for row in selected if row.workload.needs_java_tools]
    if plan.has_jvm or plan.java_tools:
        java.choose()
    if of_java and plan.java_tools is None:
        progress(f"leaving out {', '.join(of_java)}: Java's clients need --kafka")
        skipped.update(of_java)
    if not options.no_build:
        programs.build_generator()
    output.mkdir(parents=True, exist_ok=True)
    # Kafka needs an open file for each partition.
    resource.setrlimit(resource.RLIMIT_NOFILE, (resource.getrlimit(resource.RLIMIT_NOFILE)[1],) * 2)
    conditions_of = functools.cache(functools.partial(_conditions, plan, network.equalize_congestion_control()))
    conditions = conditions_of(plan.method)
    progress(conditions.description)
    if conditions.deviations:
        progress(f"{text.NOT_PUBLISHED}: {', '.join(conditions.deviations)}")
    try:
        return _run(plan, [row for row in selected if row.name not in skipped], conditions_of, _Store(output, stored, options.results))
    finally:
        if stored:
            _print_tables(stored)
            progress(f"the results are in {output}: table.md, results.json, report.html, chart.svg")


def _plan(options: argparse.Namespace) -> Plan:
    kafka = programs.download_kafka() if options.download_kafka else options.kafka
    homes: dict[Side, pathlib.Path] = {}
    if options.once != "ours":
        if not (options.against or kafka):
            raise BenchmarkError("give Apache Kafka's folder with --kafka, or fetch it with --download-kafka")
        homes["kafka"] = _folder(options.against or kafka)
    if options.once != "kafka":
        homes["ours"] = _folder(options.broker or programs.publish_if_needed())
    sites = {side: Site(home, options.port + PORTS_PER_SIDE * place, options.directory) for place, (side, home) in enumerate(homes.items())}
    java_tools = _folder(kafka) if kafka and not programs.is_our_folder(kafka) else None
    return Plan(sites, _method(options), Sizes(options.topics, options.partitions, options.idle), java_tools, _long_rows(options))


def _long_rows(options: argparse.Namespace) -> frozenset[str]:
    chosen = rows.select([name for name in options.long.split(",") if name])
    if others := [row.name for row in chosen if row not in rows.KEYED]:
        raise BenchmarkError(f"--long takes only keyed rows, not {', '.join(others)}")
    return frozenset(row.name for row in chosen)


def _folder(home: pathlib.Path) -> pathlib.Path:
    if not (home / "bin" / "kafka-server-start.sh").exists():
        raise BenchmarkError(f"{home} has no bin/kafka-server-start.sh")
    return home.resolve()


def _conditions(plan: Plan, congestion_control: str, method: Method) -> Conditions:
    is_equal = congestion_control == network.OURS or not plan.has_jvm
    is_against_ours = "kafka" in plan.sites and not plan.has_jvm
    deviations = method.deviations() + [reason for applies, reason in [
        (is_against_ours, "against another build of ours"), (len(plan.sites) == 1, "one side only"),
        (not is_equal, "different congestion controls")] if applies]
    baseline = "Other build" if is_against_ours else "Kafka"
    versions = [f"{baseline if side == 'kafka' else 'Ours'}: {programs.version(site.home)}." for side, site in plan.sites.items()]
    congestion = f"{network.OURS} on both sides" if is_equal else f"{congestion_control} for Kafka, {network.OURS} for ours"
    memory_gib = os.sysconf("SC_PHYS_PAGES") * os.sysconf("SC_PAGE_SIZE") / 2**30
    return Conditions(method, baseline, " ".join([
        *versions, f"{len(os.sched_getaffinity(0))} cores, {memory_gib:.0f} GiB, Linux {platform.release()}, {datetime.date.today()}.",
        f"Congestion control: {congestion}.", f"{method.pairs} pair(s) of {method.seconds:g} s slices",
        f"after at least {method.warmup:g} s of warm-up."]), deviations)


class _Store:
    """Keeps the directory current, so that an interrupted run leaves all that it measured."""

    def __init__(self, directory: pathlib.Path, stored: list[RowResult], lines: pathlib.Path | None) -> None:
        self._directory, self._stored, self._lines = directory, stored, lines

    def add_sample(self, result: RowResult, side: Side, sample: Sample) -> None:
        if self._lines:
            with open(self._lines, "a") as lines:
                place = len(result.samples[side]) - 1
                lines.write(json.dumps({"round": place // 2, "place": place, "side": side, "results": {result.name: sample}}) + "\n")
        self.save(result)

    def save(self, result: RowResult) -> None:
        """An earlier result of the same row stays until the new one is complete."""
        names = [row.name for row in self._stored]
        if result.name not in names:
            self._stored.append(result)
        elif result.is_complete or not self._stored[names.index(result.name)].is_complete:
            self._stored[names.index(result.name)] = result
        places = {name: place for place, name in enumerate(rows.ROWS)}
        self._stored.sort(key=lambda row: places.get(row.name, len(places)))
        results.save(self._directory, self._stored)
        write_reports(self._directory, self._stored)


def _expected(plan: Plan, selected: Sequence[Row]) -> list[float]:
    return [plan.expected_seconds(row, selected[place - 1] if place else None) for place, row in enumerate(selected)]


def _run(plan: Plan, selected: Sequence[Row], conditions_of: Callable[[Method], Conditions], store: _Store) -> int:
    runner, expected, began, failures = Runner(plan, store.add_sample), _expected(plan, selected), time.monotonic(), 0
    try:
        for place, row in enumerate(selected):
            row_began = time.monotonic()
            pace = (row_began - began) / sum(expected[:place]) if place else 1
            progress(f"[{place + 1}/{len(selected)}] {row.name}: {row.title}; about {pace * sum(expected[place:]) / 60:.1f} min left")
            result = RowResult(row.name, row.title, row.workload.client, list(row.metrics), conditions_of(plan.method_of(row)))
            try:
                runner.measure(row, result)
            except (BenchmarkError, OSError, LookupError, ArithmeticError, ValueError, subprocess.SubprocessError) as cause:
                failures += 1
                result.notes.append(f"Failed: {cause if isinstance(cause, BenchmarkError) else repr(cause)}")
                progress(f"  {result.notes[-1]}")
                runner.stop_brokers()
            result.seconds = time.monotonic() - row_began
            store.save(result)
    finally:
        runner.stop_brokers()
    return 1 if failures else 0
