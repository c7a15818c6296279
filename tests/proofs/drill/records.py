"""Record batches. A header marks each record, so that it is recognized in any file, also when it is a tombstone."""
import re
import struct
from collections.abc import Iterator, Sequence
from dataclasses import dataclass

MARK = re.compile(rb"<<([a-z]+-\d):(\d+)>>")
VALUE = b"v" * 100
NO_PRODUCER = (-1, -1, -1)
HEADER_BYTES, TRANSACTIONAL, CONTROL = 61, 0x10, 0x20
CRC_TABLE = list(range(256))
for _ in range(8):
    CRC_TABLE = [entry >> 1 ^ 0x82F63B78 * (entry & 1) for entry in CRC_TABLE]

# The partition's name and the record's number.
Mark = tuple[str, int]


@dataclass(frozen=True)
class Batch:
    offset: int
    next_offset: int
    producer_id: int
    attributes: int
    content: bytes


def marks(content: bytes) -> set[Mark]:
    return {(partition.decode(), int(number)) for partition, number in MARK.findall(content)}


def encode(mark: Mark, key: str, is_tombstone: bool, timestamp_ms: int, producer: Sequence[int] = NO_PRODUCER,
           value: bytes = VALUE) -> bytes:
    """A batch of one record, which is transactional if it has a producer's id, epoch and sequence."""
    headers = _varint(1) + _sized(b"mark") + _sized(f"<<{mark[0]}:{mark[1]}>>".encode())
    record = _sized(bytes(3) + _sized(key.encode()) + (_varint(-1) if is_tombstone else _sized(value)) + headers)
    body = struct.pack(">hiqqqhii", TRANSACTIONAL if producer[0] >= 0 else 0, 0, timestamp_ms, timestamp_ms, *producer, 1) + record
    return with_header(body)


def with_header(body: bytes) -> bytes:
    """Completes a batch of which everything after the checksum is given."""
    crc = 0xFFFFFFFF
    for byte in body:
        crc = CRC_TABLE[(crc ^ byte) & 255] ^ crc >> 8
    return struct.pack(">qiibI", 0, len(body) + 9, -1, 2, crc ^ 0xFFFFFFFF) + body


def batches(content: bytes) -> Iterator[Batch]:
    """The whole batches of a Fetch response."""
    at = 0
    while at + HEADER_BYTES <= len(content):
        offset, length, attributes, last_delta, producer_id = struct.unpack_from(">qi9xhi16xq", content, at)
        end = at + 12 + length
        if not at + HEADER_BYTES <= end <= len(content):
            return
        yield Batch(offset, offset + last_delta + 1, producer_id, attributes, content[at + HEADER_BYTES:end])
        at = end


def _sized(content: bytes) -> bytes:
    return _varint(len(content)) + content


def _varint(number: int) -> bytes:
    rest, encoded = number << 1 ^ number >> 63, b""
    while rest > 127:
        encoded += bytes([rest & 127 | 128])
        rest >>= 7
    return encoded + bytes([rest])
