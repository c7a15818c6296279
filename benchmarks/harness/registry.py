"""The figures of the Schema Registry: its cost while unused, a look-up by id, and a restart with many schemas."""
import argparse
import contextlib
import http.client
import json
import pathlib
import statistics
import time
from collections.abc import Sequence

from .commands import run_command
from .model import BenchmarkError, Setup
from .nodes import PORTS_PER_NODE, Cluster, Site, formatted_cluster, wait_until

# A listener delays requests beyond 2,000 a second.
LOOKUPS_PER_SECOND = 1_800


def _call(registry: http.client.HTTPConnection, method: str, path: str, body: dict[str, str] | None = None) -> None:
    registry.request(method, path, json.dumps(body).encode() if body else None, {"Content-Type": "application/json"})
    response = registry.getresponse()
    text = response.read()
    if response.status != 200:
        raise BenchmarkError(f"{method} {path}: {text!r}")


def _start_serving(cluster: Cluster, port: int) -> http.client.HTTPConnection:
    registry = http.client.HTTPConnection("127.0.0.1", port)

    def connects() -> bool:
        with contextlib.suppress(ConnectionError):
            registry.connect()
        return registry.sock is not None

    cluster.start()
    wait_until("the registry listens", connects, interval=0.001)
    return registry


def _measure_unused(without: Cluster, with_registry: Cluster, starts: int) -> None:
    samples: dict[Cluster, list[tuple[float, int]]] = {without: [], with_registry: []}
    for _ in range(starts):
        for cluster, taken in samples.items():
            taken.append((cluster.start(), cluster.first.status_kib("VmRSS")))
            cluster.first.stop()
    off, on = ([statistics.median(column) for column in zip(*taken)] for taken in samples.values())
    print(f"on but unused, medians of {starts}: {on[0] - off[0]:+.1f} ms at the start, {on[1] - off[1]:+.0f} KiB resident")


def _measure_used(cluster: Cluster, port: int, schemas: int) -> None:
    fields = [{"name": f"field{index}", "type": ["null", "string"], "default": None} for index in range(10)]
    with contextlib.closing(_start_serving(cluster, port)) as registry:
        began = time.monotonic()
        for index in range(schemas):
            schema = json.dumps({"type": "record", "name": f"Record{index}", "fields": fields})
            _call(registry, "POST", f"/subjects/topic{index}-value/versions", {"schema": schema})
        print(f"registrations, one at a time: {schemas / (time.monotonic() - began):.0f} a second")
    cluster.first.stop()
    with contextlib.closing(_start_serving(cluster, port)) as registry:
        _call(registry, "GET", f"/schemas/ids/{schemas}")
        print(f"from a restart to the last of {schemas} schemas: {1000 * (time.monotonic() - cluster.first.spawned_at):.0f} ms")
        cpu_ms, began, lookups = cluster.cpu_ms(), time.monotonic(), 2 * schemas
        for index in range(lookups):
            _call(registry, "GET", f"/schemas/ids/{index % schemas + 1}")
            if index % 100 == 0:
                time.sleep(max(0.0, began + index / LOOKUPS_PER_SECOND - time.monotonic()))
        print(f"look-up by id: {1000 * (cluster.cpu_ms() - cpu_ms) / lookups:.0f} us of the broker's processor time")


def _measure(options: argparse.Namespace) -> int:
    site, port, common = Site(options.home, options.port), options.port + PORTS_PER_NODE, "http.listener=127.0.0.1:0"
    with (formatted_cluster(site, Setup(1, (common,))) as without,
          formatted_cluster(site, Setup(1, (common, f"schema.registry.listeners=http://127.0.0.1:{port}"))) as with_registry):
        _measure_unused(without, with_registry, options.starts)
        _measure_used(with_registry, port, options.schemas)
    return 0


def main(arguments: Sequence[str]) -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("home", type=pathlib.Path, metavar="BROKER_HOME")
    parser.add_argument("schemas", type=int, nargs="?", default=10_000)
    parser.add_argument("starts", type=int, nargs="?", default=21)
    parser.add_argument("--port", type=int, default=22970)
    return run_command(_measure, parser.parse_args(arguments))
