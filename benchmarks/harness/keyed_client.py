"""Runs java/KeyedLoad.java, and watches the brokers and the machine during its slices."""
import atexit
import functools
import json
import pathlib
import shutil
import subprocess
import tempfile
import threading
import time
from collections.abc import Callable

from .model import BenchmarkError, Sample
from .programs import REPOSITORY, client_libraries, java_program

# A fixed heap, because the JVM's default grows with the machine's memory, and touches new pages for minutes.
HEAP = ("-Xms512m", "-Xmx512m", "-XX:+AlwaysPreTouch")
TICK_SECONDS = 0.002


class KeyedClient:
    def __init__(self, kafka: pathlib.Path) -> None:
        self._work = pathlib.Path(tempfile.mkdtemp(prefix="benchmark-client-"))
        atexit.register(shutil.rmtree, self._work, ignore_errors=True)
        path = ":".join(map(str, [self._work, *client_libraries(kafka)]))
        compiler = [java_program("javac"), "-proc:none", "-cp", path, "-d", self._work, *(REPOSITORY / "benchmarks/java").glob("*.java")]
        if not shutil.which(compiler[0]):
            raise BenchmarkError("the keyed rows need javac: install a JDK of Java 17 or later")
        subprocess.run(compiler, check=True)
        logging = f"-Dlog4j2.configurationFile={REPOSITORY / 'tests/runner/kafka-log4j2.properties'}"
        with open(self._work / "errors", "w") as errors:
            self._process = subprocess.Popen([java_program("java"), *HEAP, logging, "-cp", path, "KeyedLoad"], text=True, bufsize=1,
                                             stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=errors)
        atexit.register(self._process.kill)

    def run(self, address: str, topic: str, rate: float, lead_in_seconds: float, seconds: float, cpu_ms: Callable[[], float]) -> Sample:
        print(address, topic, rate, lead_in_seconds, seconds, file=self._process.stdin)
        self._read_line()
        has_ended, delays, cpu_before = threading.Event(), list[float](), cpu_ms()
        sleeper = threading.Thread(target=_sleep_in_ticks, args=(has_ended, delays))
        sleeper.start()
        try:
            self._read_line()
        finally:
            has_ended.set()
            sleeper.join()
        cpu = cpu_ms() - cpu_before
        sample: Sample = json.loads(self._read_line())
        delays.sort()
        return {**sample, "seconds": seconds, "recordsPerSecond": sample["records"] / seconds, "wantedRecordsPerSecond": rate,
                "megabytesPerSecond": sample["bytes"] / seconds / 1e6, "brokerCpuMs": cpu,
                "brokerCpuUsPerRequest": 1000 * cpu / max(1, sample["records"]),
                "machinePauseP999Us": 1e6 * delays[int(len(delays) * 0.999)], "machinePauseMaxUs": 1e6 * delays[-1]}

    def _read_line(self) -> str:
        if self._process.stdout and (line := self._process.stdout.readline()):
            return line
        started.cache_clear()
        raise BenchmarkError(f"the Java clients failed: {(self._work / 'errors').read_text(errors='replace')[-1500:]}")


@functools.cache
def started(kafka: pathlib.Path) -> KeyedClient:
    """The one client of this run. After a failure the next row gets a new one."""
    return KeyedClient(kafka)


def _sleep_in_ticks(has_ended: threading.Event, delays: list[float]) -> None:
    """Notes how late each tick comes. A pause delays every tick that is due in it, as it delays every record."""
    due = time.monotonic()
    while not (delays and has_ended.is_set()):
        due += TICK_SECONDS
        time.sleep(max(0.0, due - time.monotonic()))
        delays.append(time.monotonic() - due)
