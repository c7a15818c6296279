"""Memory limits for nodes. They need root and the memory controller of cgroup v1."""
import contextlib
import pathlib
import re
import uuid
from collections.abc import Iterator

from .model import BenchmarkError


@contextlib.contextmanager
def limited_cgroup(mebibytes: int) -> Iterator[pathlib.Path]:
    """A new cgroup inside that of this process, whose limits thus still hold."""
    own = re.search(r":memory:/(.*)", pathlib.Path("/proc/self/cgroup").read_text())
    if own is None:
        raise BenchmarkError("this machine has no memory controller of cgroup v1")
    cgroup = pathlib.Path("/sys/fs/cgroup/memory", own[1], f"kafka-node-{uuid.uuid4()}")
    cgroup.mkdir()
    try:
        (cgroup / "memory.limit_in_bytes").write_text(str(mebibytes << 20))
        (cgroup / "memory.swappiness").write_text("0")
        yield cgroup
    finally:
        cgroup.rmdir()


def launcher_in(cgroup: pathlib.Path) -> list[str]:
    return ["sh", "-c", 'echo $$ > "$0" && exec "$@"', str(cgroup / "cgroup.procs")]
