import pathlib
import struct
import tempfile
import unittest

from .. import segments


def batch(records: int, payload: int) -> bytes:
    return struct.pack(">qi45xi", 0, 49 + payload, records) + bytes(payload)


class CountTests(unittest.TestCase):
    def test_whole_batches_of_all_segments_count_and_a_torn_one_does_not(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            pathlib.Path(directory, "0.log").write_bytes(batch(3, 39) + batch(4, 139) + bytes(100))
            pathlib.Path(directory, "7.log").write_bytes(batch(5, 39) + batch(9, 100)[:-1])
            self.assertEqual(segments.Contents(batches=3, records=12, bytes=400), segments.count(pathlib.Path(directory)))

    def test_the_end_offset_counts_deleted_segments_too(self) -> None:
        with tempfile.TemporaryDirectory() as directory:
            self.assertEqual(0, segments.end_offset(pathlib.Path(directory)))
            pathlib.Path(directory, "0100.log").write_bytes(batch(7, 39))
            pathlib.Path(directory, "0107.log").write_bytes(batch(5, 39))
            self.assertEqual(112, segments.end_offset(pathlib.Path(directory)))
