"""Decides which flaws of an outcome are faults: by the product's own promises, and otherwise by Apache Kafka's outcome."""
from .history import History, Mishap
from .outcome import ERASED, FORGOTTEN, KEY_IS_BACK, NO_WRITES, NOT_IN_SYNC, NOT_SERVED, STUCK, UNDELETED, Flaw, Outcome


def open_flaws(history: History, outcome: Outcome) -> list[Flaw]:
    """Those that a broker might have avoided."""
    brokers = {*history.brokers} - history.gone
    forgets_log_start = any(_harms_log_start(mishap) and brokers <= {*mishap.nodes} for mishap in history.mishaps)
    return [flaw for flaw in outcome.flaws if not flaw.forced and not (flaw.kind == UNDELETED and forgets_log_start)]


def broken_promise(history: History, outcome: Outcome, flaw: Flaw) -> str:
    """The promise that makes a flaw a fault whatever Kafka does; empty if there is none."""
    harmful = [mishap for mishap in history.mishaps if history.harmed_by(mishap)]
    if flaw.kind == UNDELETED and not any(_harms_log_start(mishap) for mishap in history.mishaps):
        return "a new log start is on the disk before DeleteRecords is acknowledged"
    # A transaction whose marker was lost hides the later records from a consumer.
    if flaw.kind in (NOT_SERVED, ERASED) and flaw.phase >= outcome.last_phase and (flaw.topic != "transactional" or flaw.kind == ERASED):
        return "what is acknowledged after the last mishap survives a kill"
    # A replica that is down for longer than a tombstone is kept misses it.
    if flaw.kind == KEY_IS_BACK and history.has("days pass"):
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


def is_kafkas_too(history: History, flaw: Flaw) -> bool:
    """One of two replicas that is away for longer than a tombstone is kept has the key for good. In Kafka only timing avoids that."""
    is_one_away = any(mishap.last_is_late or mishap.down and mishap.over == "later" for mishap in history.mishaps)
    needs_repair = any(mishap.kind in ("remove", "roll back") for mishap in history.mishaps)
    return flaw.kind == KEY_IS_BACK and len(history.brokers) == 2 and history.has("days pass") and is_one_away and not needs_repair


def is_worse(flaw: Flaw, ours: Outcome, kafkas: Outcome) -> bool:
    """Whether Kafka ended better in this respect."""
    others = [other for other in kafkas.flaws if flaw.after_last_kill or not other.after_last_kill]
    same_topic = [other for other in others if other.topic == flaw.topic]
    if any(other.kind == flaw.kind and other.phase == flaw.phase for other in same_topic):
        return False
    if flaw.kind == ERASED:
        return True
    if any(other.kind == NO_WRITES for other in (others if flaw.kind == NOT_IN_SYNC else same_topic)):
        return False
    if flaw.kind in (NO_WRITES, NOT_IN_SYNC, STUCK):
        # A wait is allowed if it can bring back something acknowledged: Kafka, by going on, has given up records that were on a disk.
        # Whether a dead node has such records was seen in our own run.
        concerned = others if ours.is_down or flaw.kind == NOT_IN_SYNC else same_topic
        return not any(other.kind == NOT_SERVED and other.forced in ("", FORGOTTEN) for other in concerned)
    # What Kafka does not serve at all, it cannot serve wrongly.
    return flaw.kind == NOT_SERVED or not any(other.kind == NOT_SERVED and other.phase == flaw.phase for other in same_topic)


def _harms_log_start(mishap: Mishap) -> bool:
    return mishap.what == "checkpoints" or mishap.kind == "roll back" and mishap.what != "metadata"
