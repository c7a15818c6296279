"""The limit: bare loops in the load generator that move the same bytes at the same rate, and do nothing else."""
import pathlib
import tempfile

from .. import segments
from ..memory import supplying_pages
from ..model import BenchmarkError, Sample
from ..programs import generate
from .base import Slice

LEAD_IN_SECONDS = 0.2


def check_logs(turn: Slice, topic: str, sent: float, records_per_second: float) -> Sample:
    """Checks that every node holds exactly the records that were sent. Returns the size and the rate of the batches."""
    replicas = [segments.count(*node.data.glob(f"{topic}-*")) for node in turn.cluster.nodes]
    if any(replica.records != sent for replica in replicas):
        raise BenchmarkError(f"{sent:.0f} records were sent, but the logs hold {[replica.records for replica in replicas]}")
    log = replicas[0]
    return {"storedRecords": log.records, "batchBytes": log.bytes / log.batches,
            "batchesPerSecond": records_per_second * log.batches / log.records}


def appending(turn: Slice, ours: Sample, consumers: int) -> float:
    """Like the broker, the loop sends once to each peer for a request, however many batches that has."""
    batches = max(1, round(ours.get("batchesPerRequest", 1)))
    batch_bytes, rate, replicas = round(ours["batchBytes"]), max(1, round(ours["batchesPerSecond"] / batches)), len(turn.cluster.nodes)
    with (tempfile.TemporaryDirectory(dir=turn.cluster.work) as directory,
          supplying_pages([pathlib.Path(directory)], batch_bytes * batches * rate * replicas, turn.seconds + LEAD_IN_SECONDS)):
        result = generate("limit-append", "--path", directory, "--batch-bytes", batch_bytes, "--partitions", batches, "--rate", rate,
                          "--consumers", consumers, "--replication-factor", replicas, "--seconds", turn.seconds,
                          "--warmup", LEAD_IN_SECONDS, timeout=120)
    return result["brokerCpuMs"] / result["requests"] * ours["batchesPerSecond"] / batches


def serving(turn: Slice, ours: Sample, segment: pathlib.Path, response_bytes: int, consumers: int) -> float:
    rate = ours["bytes"] / ours["seconds"] / response_bytes
    result = generate("limit-serve", "--path", segment, "--batch-bytes", response_bytes, "--rate", max(1, round(rate)),
                      "--consumers", consumers, "--seconds", turn.seconds, "--warmup", LEAD_IN_SECONDS, timeout=120)
    return result["brokerCpuMs"] / result["requests"] * rate
