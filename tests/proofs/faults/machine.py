"""Finds out which clients, faults and surroundings this machine allows, and builds the clients."""
import contextlib
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable, Iterator

from drill.cluster import until
from drill.stage import JAVA_OPTIONS, has_volumes
from harness import clocks
from harness.cgroups import limited_cgroup
from harness.model import BenchmarkError
from harness.programs import client_jars, client_libraries

from . import resolver
from .clients import CONFLUENT, JAVA
from .faults import OF_NAMES, OF_NETWORK
from .network import V4, V6
from .surroundings import IPV6, NAMES, SECURED, SMALLEST_MIB

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = "dotnet build -c Release -v q --nologo -clp:NoSummary -p:RunAnalyzers=false".split()


def impossible() -> dict[str, str]:
    """Faults and choices of surroundings, each with the reason."""
    reasons = {}
    if not V4.is_possible():
        reasons = dict.fromkeys([*OF_NETWORK, *OF_NAMES, IPV6, NAMES, SECURED], "needs root, ip, namespaces and loop devices")
    elif not resolver.is_possible():
        reasons = dict.fromkeys([*OF_NAMES, IPV6, NAMES, SECURED], "needs to mount over hosts, resolv.conf and nsswitch.conf in /etc")
    elif not V6.is_possible():
        reasons[IPV6] = "needs a kernel that routes IPv6"
    try:
        build_slow_syncs()
    except (OSError, subprocess.CalledProcessError):
        reasons["slow-syncs"] = "needs cc and the headers of the C library"
    if not has_volumes():
        reasons["power-cut"] = "needs root and loop devices"
    if not clocks.LIBRARIES:
        reasons["clock-step"] = "needs faketime, which is not installed"
    return reasons


@contextlib.contextmanager
def smallest_cgroups(count: int) -> Iterator[list[str]]:
    """Empty if this machine does not allow them."""
    with contextlib.ExitStack() as stack:
        try:
            cgroups = [stack.enter_context(limited_cgroup(SMALLEST_MIB)) for _ in range(count)]
        except (OSError, BenchmarkError):
            cgroups = []
        # The nodes of a round that was killed end a moment later, and only an empty cgroup can be removed.
        stack.callback(until, lambda: not any((cgroup / "tasks").read_text() for cgroup in cgroups), 30)
        yield list(map(str, cgroups))


def build_slow_syncs() -> pathlib.Path:
    source = HERE / "slow_syncs.c"
    return _built([source], lambda library: ["cc", "-shared", "-fPIC", "-o", library, source, "-ldl"])


def name_of(home: pathlib.Path) -> str:
    if jars := client_jars(home):
        return "Apache Kafka " + jars[0].stem.removeprefix("kafka-clients-")
    version = subprocess.run([home / "kafka-broker", "--version"], capture_output=True, text=True, check=True).stdout
    return re.sub(r"(\+\w{8})\w+", r"\1", version.partition(",")[0].strip())


def build_libraries(targets: list[pathlib.Path]) -> dict[str, list[str]]:
    """The command of each."""
    built = _built([*HERE.glob("confluent/*.cs*"), ROOT / "Directory.Packages.props"],
                   lambda work: [*BUILD, HERE / "confluent", "--artifacts-path", work, "--use-current-runtime", "-o", work])
    commands = {CONFLUENT: ["dotnet", f"{built}/ConfluentClients.dll"]}
    # The places of Folders.cs.
    named = os.environ.get("KAFKA_HOME")
    places = [pathlib.Path(named).resolve()] if named else [ROOT.parent / "shared/kafka", *sorted(ROOT.glob("artifacts/kafka_*"))[::-1]]
    kafka = next(filter(client_jars, targets + places), None)
    if not kafka or not shutil.which("javac"):
        return commands
    jar, source = client_jars(kafka)[0], HERE / "JavaClients.java"
    built = _built([source, jar], lambda work: ["javac", "-J-XX:TieredStopAtLevel=1", "-cp", jar, "-d", work, source])
    path = ":".join(map(str, [built, *client_libraries(kafka)]))
    logging = f"-Dlog4j2.configurationFile={ROOT / 'tests/runner/kafka-log4j2.properties'}"
    options = ["-Xmx256m", *JAVA_OPTIONS.split(), logging, "-cp", path]
    # By default a JVM would keep the old address of a node for 30 seconds.
    return {JAVA: ["java", "-Dsun.net.inetaddr.ttl=1", *options, "JavaClients", name_of(kafka).split()[-1]], **commands}


def _built(sources: list[pathlib.Path], command: Callable[[str], list[object]]) -> pathlib.Path:
    """The folder or file is named by its sources and appears by a rename, so runs side by side do not disturb each other."""
    folder = ROOT / "artifacts/fault-clients" / hashlib.sha256(b"".join(path.read_bytes() for path in sorted(sources))).hexdigest()[:24]
    if not folder.exists():
        folder.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            subprocess.run(command(f"{work}/built"), stdout=sys.stderr, check=True)
            # Another run may have finished first.
            with contextlib.suppress(OSError):
                os.rename(f"{work}/built", folder)
    return folder
