"""The blocks of docs/how-to, and an operator who types them."""
import re
import shlex
import subprocess
import tempfile
import time
from pathlib import Path

REPOSITORY = Path(__file__).resolve().parents[3]


def blocks_under(heading, language="bash"):
    pages = (page.read_text() for page in (REPOSITORY / "docs/how-to").iterdir())
    [text] = (found for page in pages for found in re.findall(rf"^##+ {heading}\n(.*?)(?=^##|\Z)", page, re.M | re.S))
    return re.findall(rf"^```{language}\n(.*?)^```", text, re.M | re.S)


class Operator:
    """Works in the current directory, answers each question with y, and goes on to the next block only after a success."""

    def __init__(self, machines, is_root=True):
        self.machines = machines
        self.shell = ["bash", "-c"] if is_root else ["as-operator", "bash", "-c"]
        self.start = time.monotonic()
        subprocess.run([*self.shell, "touch exported"], check=True)

    def attempt(self, blocks):
        # A loop that breaks ends with 0, where a person would see the error.
        script = "".join(f"{{ {block.replace('|| break', '|| exit')}\n}} || exit\n" for block in blocks)
        # Not a pipe, which a command in the background would keep open.
        with tempfile.NamedTemporaryFile() as output:
            ended = subprocess.run(
                [*self.shell, f'. ./exported; ssh() {{ command ssh "$@" <<< y; }}\n{script}export -p | sed -n "/ KAFKA_/p" > exported'],
                stdin=subprocess.DEVNULL, stdout=output, stderr=subprocess.STDOUT, timeout=900, check=False)
            ended.stdout = Path(output.name).read_text()
        print(ended.stdout, end="", flush=True)
        return ended

    def type(self, *blocks):
        ended = self.attempt(blocks)
        assert ended.returncode == 0, f"the commands have ended with {ended.returncode}"
        return ended.stdout

    def read(self, heading, edits=(), language="bash"):
        print(f"== {heading}, after {time.monotonic() - self.start:.0f} s", flush=True)
        blocks = blocks_under(heading, language)
        assert blocks, "the section has no such block"
        for edit in edits:
            blocks = [block.replace(*edit) for block in blocks]
        return blocks

    def follow(self, heading, *edits, language="bash"):
        printed = self.type(*self.read(heading, edits, language))
        for line in "".join(blocks_under(heading, "text")).splitlines():
            pattern = ".*".join(" +".join(map(re.escape, re.split(" +", part))) for part in line.split("..."))
            assert re.search(f"^{pattern} *$", printed, re.M), f"the page shows a line that was not printed: {line}"

    def follow_on(self, node, heading, *edits):
        commands = "\n".join(["set -e", *self.read(heading, edits)])
        self.type(shlex.join(["ssh", f"node{node}", shlex.join(["sudo", "bash", "-c", commands])]))

    def add_properties(self, node, heading, is_controller=True):
        [lines] = self.read(heading, [("HOST", f"node{node}")], "properties")
        self.machines.configure(node, lines if is_controller else re.sub(r",(CONTROLLER|QUORUM)://[^,\n]*", "", lines))

    def is_refused(self, heading, reason):
        before = self.machines.processes()
        ended = self.attempt(self.read(heading, []))
        assert ended.returncode != 0 and reason in ended.stdout, f"it was not refused with: {reason}"
        assert self.machines.processes() == before, "a node was started or stopped"
