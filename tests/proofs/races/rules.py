"""What must hold after any order of legal requests. Each function returns the violations that it finds, as sentences."""
import base64
import re
import zlib
from collections.abc import Mapping, Sequence

from drill import records

from .requests import Directory, Topic

# In the mark of a record that was written by its topic's name.
ANY_TOPIC = 0
# Half of the timeout, so that a busy machine is not taken for a request that nobody wakes.
CALM_TIMEOUT_MS, CALM_STEP_SECONDS_MAX = 30_000, 15
# The errors that a healthy node logs for requests that it refuses, and for fsyncs that were slowed down on purpose.
EXPECTED_ERRORS = re.compile("Error processing append operation|has completed no write for log.dir.stall.timeout.ms")
FAILURE = re.compile(r"^(?:\[[^]]*\] (?:ERROR |FATAL |WARN A background task)|Unhandled exception|\s+at \S).*", re.MULTILINE)


def mark(topic: str, index: int, topic_id: int) -> records.Mark:
    return _with_checksum(f"{topic}-{index}", topic_id)


def foreign_records(subject: str, content: bytes, topic: str, index: int, topic_id: int) -> list[str]:
    """A partition has only records that were written to it, and so none of a deleted topic of the same name."""
    intact = {(name, number) for name, number in records.marks(content) if (name, number) == _with_checksum(name, number >> 32)}
    foreign = intact - {mark(topic, index, topic_id), mark(topic, index, ANY_TOPIC)}
    return [f"{subject} records of {name} with topic id {_text(number >> 32)} as {topic}-{index} with topic id {_text(topic_id)}"
            for name, number in sorted(foreign)]


def stored_log(subject: str, metadata_file: str, segments: bytes, topic: str, index: int, topic_id: int) -> list[str]:
    """The directory of a replica belongs to the present topic."""
    if not metadata_file.strip().endswith(f"topic_id: {_text(topic_id)}"):
        return [f"{subject} {topic}-{index} with {metadata_file!r}, but its topic id is {_text(topic_id)}"]
    return foreign_records(subject, segments, topic, index, topic_id)


def failures_in_log(node: int, log: str) -> list[str]:
    """No request or background work fails, and no directory goes offline. Later failures may follow from the first, so it names two."""
    lines = [line for line in FAILURE.findall(log) if not EXPECTED_ERRORS.search(line)]
    return [f"node {node} logs: {line.strip()[:300]}" for line in lines[:1] + [line for line in lines[1:] if " FATAL Exiting" in line][:1]]


def missing_work(done: Mapping[str, int], steps: Sequence[str] = ("produce", "consume", "transact", "commit")) -> list[str]:
    """Nodes that refuse everything break no other rule."""
    return [f"no step '{step}' has succeeded" for step in steps if not done.get(step)]


def slow_step(step: str, seconds: float, failure: OSError | None) -> list[str]:
    """Without a fault, no step comes near its timeout, even with its retries."""
    outcome = f"its last attempt fails with: {failure}" if failure else "it succeeds"
    return [f"'{step}' takes {seconds:.0f} s on a healthy cluster, and {outcome}"] if seconds >= CALM_STEP_SECONDS_MAX else []


def unsettled_partitions(node: int, topics: Mapping[str, Topic]) -> list[str]:
    """Every partition has a leader, and all its replicas are in sync, which also ends every reassignment."""
    return [f"on node {node}, {name}-{index} has leader {partition.leader}, replicas {partition.replicas} and ISR {partition.isr}"
            for name, topic in topics.items() for index, partition in topic.partitions.items()
            if partition.leader < 0 or set(partition.isr) != set(partition.replicas)]


def unsettled_directories(directories: Sequence[Directory]) -> list[str]:
    """Every log directory is online, and every move into it has ended."""
    return [f"{directory.path} has error code {directory.error}" for directory in directories if directory.error] + [
        f"{name} still moves to {directory.path}" for directory in directories for name in directory.future_replicas]


def _with_checksum(partition: str, topic_id: int) -> records.Mark:
    """A broker that compresses a batch drops repeated digits from the mark, and what is left must not pass for another topic's."""
    return partition, topic_id << 32 | zlib.crc32(f"{partition}:{topic_id}".encode())


def _text(topic_id: int) -> str:
    return base64.urlsafe_b64encode(topic_id.to_bytes(16)).decode().rstrip("=")
