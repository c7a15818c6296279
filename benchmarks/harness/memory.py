"""Puts the page cache into the same state before and during every slice.

Many virtual machines give free memory back to their host within seconds. The first touch of such a page costs several times as much as
writing to it, and the kernel charges that to the broker. It would drown the difference between two brokers, and it would hit one slice
and spare the next.
"""
import contextlib
import mmap
import os
import pathlib
import threading
from collections.abc import Iterable, Iterator, Sequence

from . import segments

STEP_SECONDS = 0.05
STEP_BYTES = 2 << 20


@contextlib.contextmanager
def supplying_pages(directories: Sequence[pathlib.Path], bytes_per_second: float, seconds: float) -> Iterator[None]:
    """Touches memory beforehand, and frees it just ahead of the growth of the log files in the directories."""
    lead = int(bytes_per_second * 4 * STEP_SECONDS) + STEP_BYTES
    total = int(bytes_per_second * seconds) + lead
    ended = threading.Event()

    def release(reserve: mmap.mmap) -> None:
        freed = 0
        while not ended.wait(STEP_SECONDS):
            wanted = min(total, segments.size(directories) + lead) // STEP_BYTES * STEP_BYTES
            if wanted > freed:
                reserve.madvise(mmap.MADV_DONTNEED, freed, wanted - freed)
                freed = wanted

    with mmap.mmap(-1, total, flags=mmap.MAP_PRIVATE | mmap.MAP_ANONYMOUS | mmap.MAP_POPULATE) as reserve:
        releasing = threading.Thread(target=release, args=(reserve,))
        releasing.start()
        try:
            yield
        finally:
            ended.set()
            releasing.join()


def load_into_cache(paths: Iterable[pathlib.Path]) -> None:
    """Leaves the files clean and cached; the kernel may have evicted them while the other side ran."""
    buffer = bytearray(1 << 20)
    for path in paths:
        with open(path, "rb", buffering=0) as file:
            os.fdatasync(file)
            while file.readinto(buffer):
                pass


def evict_from_cache(paths: Iterable[pathlib.Path]) -> None:
    for path in paths:
        with open(path, "rb") as file:
            os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
