"""Decides which flaws of an outcome are faults: by the product's own promises, and otherwise by Apache Kafka's outcome."""
from .excuses import FORGOTTEN, LOG_START_TAKEN, MISSED_TOMBSTONE, WAIT_SAVES_RECORDS
from .history import History, Mishap
from .load import RECORDS_PER_PHASE, RECORDS_PER_SEGMENT
from .outcome import ERASED, KEY_IS_BACK, NO_WRITES, NOT_IN_SYNC, NOT_SERVED, STUCK, UNDELETED, Flaw, Outcome

AS_ON_KAFKA = "as on Kafka"
WAITS = (NO_WRITES, NOT_IN_SYNC, STUCK)


def forced_by(history: History, flaw: Flaw) -> str:
    """The excuse for a flaw that no broker could have avoided; otherwise empty."""
    brokers = {*history.brokers} - history.gone
    forgets_log_start = any(_harms_log_start(mishap) and brokers <= {*mishap.nodes} for mishap in history.mishaps)
    return LOG_START_TAKEN if flaw.kind == UNDELETED and forgets_log_start else flaw.forced


def open_flaws(history: History, outcome: Outcome) -> list[Flaw]:
    """Those that a broker might have avoided."""
    return [flaw for flaw in outcome.flaws if not forced_by(history, flaw)]


def broken_promise(history: History, outcome: Outcome, flaw: Flaw) -> str:
    """The promise that makes a flaw a fault whatever Kafka does; empty if there is none."""
    harmful = [mishap for mishap in history.mishaps if history.harmed_by(mishap)]
    if flaw.kind == UNDELETED and not any(_harms_log_start(mishap) for mishap in history.mishaps):
        return "a new log start is on the disk before DeleteRecords is acknowledged"
    # A transaction whose marker was lost hides the later records from a consumer.
    if flaw.kind in (NOT_SERVED, ERASED) and flaw.phase >= outcome.last_phase and (flaw.topic != "transactional" or flaw.kind == ERASED):
        return "what is acknowledged after the last mishap survives a kill"
    if _may_have_missed_tombstone(history, flaw):
        return ""
    if any(mishap.down and mishap.over != "at once" for mishap in history.mishaps):
        return ""
    if not harmful:
        return "nothing is lost while no file is harmed"
    harmed = {id for mishap in harmful for id in history.harmed_by(mishap)}
    is_replicated = len(history.brokers) == 3 and (len(history.voters) == 3 or harmed.isdisjoint(history.voters))
    if len(harmed) == 1 and is_replicated and outcome.was_always_in_sync and all(mishap.what != "remote segment" for mishap in harmful):
        return "what one of three replicas loses is repaired"
    return ""


def why_no_worse(history: History, flaw: Flaw, ours: Outcome, kafkas: Outcome) -> str:
    """Why Kafka has ended no better in this respect; empty if it has."""
    others = [other for other in kafkas.flaws if flaw.after_last_kill or not other.after_last_kill]
    if _has_too(flaw, open_flaws(history, ours), others) or _lost_another_segment(history, flaw, open_flaws(history, ours), others):
        return MISSED_TOMBSTONE if _may_have_missed_tombstone(history, flaw) else AS_ON_KAFKA
    # Whether a dead node has the records that Kafka gave up was seen in our own run.
    concerned = [other for other in others if other.topic == flaw.topic or ours.is_down or flaw.kind == NOT_IN_SYNC]
    has_given_up_records = any(other.kind == NOT_SERVED and other.forced in ("", FORGOTTEN) for other in concerned)
    return WAIT_SAVES_RECORDS if flaw.kind in WAITS and has_given_up_records else ""


def _has_too(flaw: Flaw, ours: list[Flaw], kafkas: list[Flaw]) -> bool:
    """Whether Kafka has this flaw in about as many records, or one that hides it."""
    same_topic = [other for other in kafkas if other.topic == flaw.topic]
    # Timing decides where a segment ends, so a partition may differ by less than one segment.
    if (counts := _counts(flaw, kafkas)) and sum(_counts(flaw, ours)) < sum(counts) + len(counts) * RECORDS_PER_SEGMENT:
        return True
    if flaw.kind == ERASED:
        return False
    if any(other.kind == NO_WRITES for other in (kafkas if flaw.kind == NOT_IN_SYNC else same_topic)):
        return True
    # What Kafka does not serve at all, it cannot serve wrongly.
    return flaw.kind != NOT_SERVED and any(other.kind == NOT_SERVED and other.phase == flaw.phase for other in same_topic)


def _lost_another_segment(history: History, flaw: Flaw, ours: list[Flaw], kafkas: list[Flaw]) -> bool:
    """Timing decides which segment is the middle one, so Kafka may lack at least as many records of the topic, but other ones."""
    def unserved(flaws: list[Flaw]) -> int:
        return sum(other.count for other in flaws if (other.kind, other.topic, other.forced) == (NOT_SERVED, flaw.topic, ""))

    removes_middle = any(mishap.what == "middle segment" and mishap.topic in ("all", flaw.topic) for mishap in history.mishaps)
    return removes_middle and flaw.kind == NOT_SERVED and unserved(ours) <= min(RECORDS_PER_SEGMENT, unserved(kafkas))


def _counts(flaw: Flaw, flaws: list[Flaw]) -> list[int]:
    """The records of each flaw like this one. More than RECORDS_PER_PHASE show only that the phase took longer."""
    return [min(other.count, RECORDS_PER_PHASE) for other in flaws
            if (other.kind, other.topic, other.phase) == (flaw.kind, flaw.topic, flaw.phase)
            and (flaw.after_last_kill or not other.after_last_kill)]


def _may_have_missed_tombstone(history: History, flaw: Flaw) -> bool:
    return flaw.kind == KEY_IS_BACK and history.has("days pass")


def _harms_log_start(mishap: Mishap) -> bool:
    return mishap.what == "checkpoints" or mishap.kind == "roll back" and mishap.what != "metadata"
