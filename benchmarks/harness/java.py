"""Chooses the JDK on which Apache Kafka and its clients run. Kafka is to be measured at its best."""
import os
import pathlib
import re
import shutil
from collections.abc import Iterable

from .programs import progress

WANTED_VERSION = 21


def version_of(home: pathlib.Path) -> int:
    """0 if the directory is no JDK."""
    if not ((home / "release").is_file() and (home / "bin" / "javac").exists()):
        return 0
    found = re.search(r'JAVA_VERSION="(\d+)', (home / "release").read_text())
    return int(found[1]) if found else 0


def newest(homes: Iterable[pathlib.Path]) -> pathlib.Path | None:
    return max(filter(version_of, homes), key=version_of, default=None)


def choose() -> None:
    """JAVA_HOME if it is set, else the newest JDK on the PATH or of the system. Every later child process gets it."""
    on_path = [pathlib.Path(program).resolve().parents[1] for program in [shutil.which("java")] if program]
    named = os.environ.get("JAVA_HOME")
    if not (home := pathlib.Path(named) if named else newest([*on_path, *sorted(pathlib.Path("/usr/lib/jvm").glob("*"))])):
        return
    os.environ.update(JAVA_HOME=str(home), PATH=f"{home / 'bin'}{os.pathsep}{os.environ['PATH']}")
    if 0 < version_of(home) < WANTED_VERSION:
        progress(f"Kafka runs on Java {version_of(home)}, and may be faster on {WANTED_VERSION} or later: set JAVA_HOME to such a JDK")
