"""What is wrong at the end of a history, in terms that do not depend on the timing of a run."""
import dataclasses
import json
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, field

from .excuses import LIMITS, LOG_START_TAKEN, MARKER_TAKEN, TAKEN
from .load import Sent
from .records import Mark

NOT_SERVED, ERASED = "acknowledged records are not served", "acknowledged records are in no file"
UNDELETED, KEY_IS_BACK, ABORTED = "deleted records are served", "erased keys are served", "aborted records are served"
NO_WRITES, NO_RETENTION, NOT_IN_SYNC = "takes no writes", "retention deletes nothing", "a replica stays out of the ISR"
STUCK = "a consumer is stuck"


@dataclass(frozen=True)
class Flaw:
    kind: str
    topic: str
    # When the records were written; -1 for a flaw of the whole partition.
    phase: int = -1
    forced: str = ""
    # It showed only after the kill that follows the history.
    after_last_kill: bool = False
    detail: str = ""
    # How many records of one partition it concerns.
    count: int = 0

    def __post_init__(self) -> None:
        if self.forced and self.forced not in LIMITS:
            raise ValueError(f"the excuse {self.forced!r} has no limit in excuses.py")

    def __str__(self) -> str:
        phase = f", of phase {self.phase}" if self.phase >= 0 else ""
        notes = "; ".join(note for note in (self.detail, self.forced) if note)
        return f"{self.topic}: {self.kind}{phase}{', after the last kill' * self.after_last_kill} ({notes})"


@dataclass
class Outcome:
    flaws: list[Flaw] = field(default_factory=list)
    acknowledged: int = 0
    # The first phase after all mishaps.
    last_phase: int = 0
    # Every replica was in sync before each mishap.
    was_always_in_sync: bool = True
    # At the end no partition took writes.
    is_down: bool = False
    # The excuses for what the drill had to do as a person.
    interventions: list[str] = field(default_factory=list)

    def to_json(self) -> str:
        return json.dumps(dataclasses.asdict(self))

    @staticmethod
    def from_json(text: str) -> "Outcome":
        fields = json.loads(text)
        return Outcome(**{**fields, "flaws": [Flaw(**flaw) for flaw in fields["flaws"]]})


@dataclass
class Losses:
    """What the mishaps themselves did, seen on the disks just before and after each."""

    forced: dict[Mark, str] = field(default_factory=dict)
    # Every copy of those is gone, but the nodes have not all been up together since, which they need to find that out.
    uncompared: set[Mark] = field(default_factory=set)
    # The same for those that went when a node was dead already.
    taken_after_death: set[Mark] = field(default_factory=set)
    # The records next to lost ones, whose transaction may have lost its marker.
    unmarked: set[Mark] = field(default_factory=set)
    # Every copy of a marker, or of the coordinator's state, may be gone. Whether a transaction was open just then is chance.
    may_leave_transaction_open: bool = False
    # Every broker that ran in these phases was rolled back to before their DeleteRecords.
    undone_phases: set[int] = field(default_factory=set)


def added_by_last_kill(before: Sequence[Flaw], after: Sequence[Flaw]) -> Iterator[Flaw]:
    """The flaws that are new, or that concern more records than before. They count only the further records."""
    known: dict[tuple[str, str, int, str], int] = {}
    for flaw in before:
        key = flaw.kind, flaw.topic, flaw.phase, flaw.forced
        known[key] = known.get(key, 0) + flaw.count
    for flaw in after:
        key = flaw.kind, flaw.topic, flaw.phase, flaw.forced
        further = flaw.count - known.get(key, 0)
        if key not in known or further > 0:
            yield dataclasses.replace(flaw, after_last_kill=True, count=further)
        known[key] = max(0, -further)


def examine(partition: str, sent: Sequence[Sent], served: Mapping[int, int] | None, stored: set[Mark], losses: Losses) -> Iterator[Flaw]:
    """The flaws of one partition, one for each kind, phase and cause. `served` is None if it was not read."""
    found: dict[tuple[str, int, str], list[Sent]] = {}
    topic = partition.rpartition("-")[0]
    for kind, record, forced in _flawed_records(partition, sent if topic != "brief" else [], served, stored, losses):
        found.setdefault((kind, record.phase, forced), []).append(record)
    for (kind, phase, forced), flawed in found.items():
        offsets = [record.offset if record.offset is not None else (served or {})[record.number] for record in flawed]
        detail = f"{len(flawed)} in {partition}, offsets {min(offsets)} to {max(offsets)}"
        yield Flaw(kind, topic, phase, forced, detail=detail, count=len(flawed))


def _flawed_records(partition: str, sent: Sequence[Sent], served: Mapping[int, int] | None, stored: set[Mark],
                    losses: Losses) -> Iterator[tuple[str, Sent, str]]:
    by_key: dict[str, list[Sent]] = {}
    for record in sent:
        by_key.setdefault(record.key, []).append(record)
        if record.number in (served or {}) and record.is_aborted:
            yield ABORTED, record, MARKER_TAKEN if (partition, record.number) in losses.unmarked else ""
        if record.number in (served or {}) and record.deletion_phase is not None:
            yield UNDELETED, record, LOG_START_TAKEN if record.deletion_phase in losses.undone_phases else ""
    for versions in by_key.values():
        acknowledged = [place for place, record in enumerate(versions) if record.offset is not None]
        if not acknowledged or versions[acknowledged[-1]].may_be_deleted:
            continue
        # A later record of the key, whose response was lost, may have replaced the last acknowledged one.
        earlier, current = versions[:acknowledged[-1]], versions[acknowledged[-1]:]
        owed, marks = current[0], [(partition, record.number) for record in current]
        causes = [losses.forced[mark] for mark in marks if mark in losses.forced]
        forced = TAKEN if TAKEN in causes else next(iter(causes), "")
        may_be_absent = any(record.is_tombstone for record in current)
        if not may_be_absent and stored.isdisjoint(marks):
            yield ERASED, owed, TAKEN if forced == TAKEN else ""
        if served is None or served.get(owed.number) == owed.offset or any(record.number in served for record in current[1:]):
            continue
        if owed.is_tombstone and any(record.number in served for record in earlier):
            yield KEY_IS_BACK, owed, forced
        elif not may_be_absent:
            yield NOT_SERVED, owed, forced or (MARKER_TAKEN if marks[0] in losses.unmarked else "")
