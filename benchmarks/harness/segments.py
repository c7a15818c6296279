"""Reads segment files directly, so that a count does not depend on what a broker or a client reports."""
import contextlib
import os
import pathlib
import struct
from collections.abc import Iterable
from dataclasses import dataclass

# Of the 61 bytes before a batch's records: the length of all that follows that field, and the number of records.
BATCH_HEADER = struct.Struct(">8xi45xi")
LENGTH_END = 12
# More than the framing of a record, also of one that is alone in its batch.
FRAMING_BYTES = 80


@dataclass(frozen=True)
class Contents:
    batches: int
    records: int
    bytes: int


def files(partition: pathlib.Path) -> list[pathlib.Path]:
    return sorted(partition.glob("*.log"))


def size(partitions: Iterable[pathlib.Path]) -> int:
    total = 0
    for path in (path for partition in partitions for path in files(partition)):
        with contextlib.suppress(FileNotFoundError):
            total += path.stat().st_size
    return total


def count(*partitions: pathlib.Path) -> Contents:
    """Counts the whole batches in the directories of partitions."""
    return _count(path for partition in partitions for path in files(partition))


def end_offset(partition: pathlib.Path) -> int:
    """Of a log without gaps. It reads only the last segment, because retention may be deleting the others."""
    return sum(int(last.stem) + _count([last]).records for last in files(partition)[-1:])


def count_active(partitions: Iterable[pathlib.Path]) -> Contents:
    """Only the last segment of each."""
    return _count(last for partition in partitions for last in files(partition)[-1:])


def _count(paths: Iterable[pathlib.Path]) -> Contents:
    batches = records = total = 0
    for path in paths:
        with open(path, "rb", buffering=0) as segment:
            position, end = 0, path.stat().st_size
            while position + BATCH_HEADER.size <= end:
                length, batch_records = BATCH_HEADER.unpack(os.pread(segment.fileno(), BATCH_HEADER.size, position))
                if length <= 0 or position + LENGTH_END + length > end:
                    break
                position += LENGTH_END + length
                batches, records = batches + 1, records + batch_records
            total += position
    return Contents(batches, records, total)
