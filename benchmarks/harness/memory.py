"""Puts the page cache into the same state before and during every slice.

Many virtual machines give free memory back to their host within seconds. The first touch of such a page costs several times as much as
writing to it, and the kernel charges that to the broker. It would drown the difference between two brokers, and it would hit one slice
and spare the next.
"""
import contextlib
import io
import os
import pathlib
import tempfile
import threading
from collections.abc import Iterable, Iterator, Sequence

from . import segments

STEP_SECONDS = 0.05
STEP_BYTES = 2 << 20


@contextlib.contextmanager
def supplying_pages(directories: Sequence[pathlib.Path], bytes_per_second: float, seconds: float) -> Iterator[None]:
    """Fills the page cache beforehand, and frees those pages just ahead of the growth of the log files in the directories.

    The reserve is a sparse file, so its pages are never written to the disk. Anonymous memory would not do: the kernel keeps freed pages
    of that size in lists of each core, from which a file's larger folios are not taken.
    """
    lead = int(bytes_per_second * 4 * STEP_SECONDS) + STEP_BYTES
    total = int(bytes_per_second * seconds) + lead
    ended = threading.Event()

    def release(reserve: io.FileIO) -> None:
        kept = total
        while not ended.wait(STEP_SECONDS):
            wanted = max(0, total - segments.size(directories) - lead) // STEP_BYTES * STEP_BYTES
            if wanted < kept:
                kept = reserve.truncate(wanted)

    with tempfile.TemporaryFile(buffering=0, dir=directories[0].parent) as reserve:
        reserve.truncate(total)
        _read_through(reserve)
        releasing = threading.Thread(target=release, args=(reserve,))
        releasing.start()
        try:
            yield
        finally:
            ended.set()
            releasing.join()


def load_into_cache(paths: Iterable[pathlib.Path]) -> None:
    """Leaves the files clean and cached; the kernel may have evicted them while the other side ran."""
    for path in paths:
        with open(path, "rb", buffering=0) as file:
            os.fdatasync(file)
            _read_through(file)


def evict_from_cache(paths: Iterable[pathlib.Path]) -> None:
    for path in paths:
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)


def _read_through(file: io.FileIO) -> None:
    buffer = bytearray(1 << 19)
    while file.readinto(buffer):
        pass
