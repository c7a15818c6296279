"""Finds out which clients and faults this machine allows, and builds the clients."""
import contextlib
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
from collections.abc import Callable

from drill.stage import JAVA_OPTIONS, has_volumes
from harness import clocks
from harness.programs import client_jars, client_libraries

from . import network
from .clients import CONFLUENT, JAVA
from .faults import OF_NETWORK

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parents[2]
BUILD = "dotnet build -c Release -v q --nologo -clp:NoSummary -p:RunAnalyzers=false".split()


def impossible_faults() -> dict[str, str]:
    """Each with the reason."""
    reasons = {} if network.is_possible() else dict.fromkeys(OF_NETWORK, "needs root, ip, namespaces and loop devices")
    if not has_volumes():
        reasons["power-cut"] = "needs root and loop devices"
    if not clocks.LIBRARIES:
        reasons["clock-step"] = "needs faketime, which is not installed"
    return reasons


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
    options = ["-Xmx256m", *JAVA_OPTIONS.split(), f"-Dlog4j2.configurationFile={ROOT / 'tests/kafka-log4j2.properties'}", "-cp", path]
    return {JAVA: ["java", *options, "JavaClients", name_of(kafka).split()[-1]], **commands}


def _built(sources: list[pathlib.Path], command: Callable[[str], list[object]]) -> pathlib.Path:
    """The folder is named by its sources and appears by a rename, so runs side by side do not disturb each other."""
    folder = ROOT / "artifacts/fault-clients" / hashlib.sha256(b"".join(path.read_bytes() for path in sorted(sources))).hexdigest()[:24]
    if not folder.exists():
        folder.parent.mkdir(parents=True, exist_ok=True)
        with tempfile.TemporaryDirectory(dir=folder.parent) as work:
            subprocess.run(command(f"{work}/built"), stdout=sys.stderr, check=True)
            # Another run may have finished first.
            with contextlib.suppress(OSError):
                os.rename(f"{work}/built", folder)
    return folder
