"""Finds the anomalies of a history. Pure: it knows no clock, file or node. README.md states each rule."""
import graphlib
import itertools
from collections import defaultdict
from collections.abc import Callable, Hashable, Iterable, Iterator
from dataclasses import dataclass

from .facts import READS, Facts
from .history import FINAL_READER, LAST_KEY, PLAIN, TOPICS, TRANSACTIONAL, Operation, Record, partitions_of

# How long after a network partition a node may still take itself for a coordinator.
RECONNECT_SECONDS = 30


@dataclass(frozen=True)
class Anomaly:
    text: str
    # The few that show it.
    operations: list[Operation]


Anomalies = Iterator[Anomaly]


def lost_writes(facts: Facts) -> Anomalies:
    for record, told in (facts.first_reads | dict(facts.results("send"))).items():
        send = facts.sends.get(record.value)
        if send and send.client != FINAL_READER and facts.counts(send) and facts.is_missing(record):
            shown = [told, facts.commits.get(send.transaction), facts.final.get(facts.next_in_log(record.partition, record.offset))]
            yield Anomaly(f"{record} was acknowledged or read, and the final log lacks it", list(filter(None, shown)))


def duplicates(facts: Facts) -> Anomalies:
    return _collisions(facts.placed.items(), lambda record: record.value, "one value has two offsets")


def inconsistent_offsets(facts: Facts) -> Anomalies:
    return _collisions(facts.placed.items(), lambda record: (record.partition, record.offset), "one offset has two records")


def unwritten_reads(facts: Facts) -> Anomalies:
    for record, read in facts.first_reads.items():
        if record.value not in facts.sends or record._replace(offset=-1) not in facts.sends[record.value].arguments:
            yield Anomaly(f"nobody has sent {record}", [read])


def nonmonotonic_sends(facts: Facts) -> Anomalies:
    latest: dict[tuple[int, str], tuple[Record, Operation]] = {}
    for record, send in facts.results("send"):
        if record.offset >= 0:
            earlier, earlier_send = latest.get((send.session, record.partition), (record, send))
            if record.offset < earlier.offset:
                yield Anomaly(f"{record} was sent after {earlier}", [earlier_send, send])
            latest[send.session, record.partition] = record, send


def aborted_reads(facts: Facts) -> Anomalies:
    for record, read in facts.first_reads.items():
        if (send := facts.sends.get(record.value)) and not facts.counts(send):
            yield Anomaly(f"{record} was read, and nobody asked to commit it", [send, facts.transactions[send.transaction][-1], read])


def precommitted_reads(facts: Facts) -> Anomalies:
    for record, read in facts.first_reads.items():
        if (send := facts.sends.get(record.value)) and (commit := facts.commits.get(send.transaction)) and read.ended < commit.began:
            yield Anomaly(f"{record} was read before its commit began", [send, read, commit])


def torn_transactions(facts: Facts) -> Anomalies:
    for operations in facts.transactions.values():
        written = [record for operation in operations for record in operation.results]
        present, missing = [record for record in written if record.value in facts.final_values], list(filter(facts.is_missing, written))
        if present and missing:
            yield Anomaly(f"the final logs have {present[0]} but not {missing[0]}", operations)
    commits = _offset_commits(facts)
    for (group, position), fetch in {(fetch.group, position): fetch for position, fetch in facts.results("fetch-offsets")}.items():
        senders = [commit.transaction for commit in commits[group, position]]
        if senders and all(number and facts.is_aborted(number) for number in senders):
            yield Anomaly(f"only an aborted transaction has sent the committed offset {position}", [*facts.transactions[senders[0]], fetch])


def read_cycles(facts: Facts) -> Anomalies:
    """Only reads make edges. Kafka lets the writes of transactions interleave, so cycles with those (G0) are no anomaly."""
    sources: dict[int, dict[int, list[Operation]]] = defaultdict(dict)
    for record, poll in facts.results("poll"):
        send = facts.sends.get(record.value)
        if send and send.transaction != poll.transaction and {send.transaction, poll.transaction} <= facts.committed:
            sources[poll.transaction][send.transaction] = [send, poll]
    while True:
        try:
            return graphlib.TopologicalSorter(sources).prepare()
        except graphlib.CycleError as error:
            cycle = error.args[1]
        shown = [operation for writer, reader in itertools.pairwise(cycle) for operation in sources[reader].pop(writer)]
        yield Anomaly(f"each of the transactions {cycle} has read from the one before", shown)


def processed_twice(facts: Facts) -> Anomalies:
    """A plain group may deliver a record again. Transactions and share groups may too, but only one attempt may succeed."""
    consumed = [(record, poll) for record, poll in facts.results("poll") if poll.transaction in facts.committed]
    yield from _collisions(consumed, lambda record: record, "two committed transactions have consumed one record")
    yield from _collisions(facts.results("accept"), lambda record: record, "the share group has accepted one record twice")


def skipped_records(facts: Facts) -> Anomalies:
    for position, before, record, poll in _steps_of_consumers(facts):
        if (expected := facts.next_in_log(record.partition, position)) and expected.offset < record.offset:
            yield Anomaly(f"{poll.client} has skipped {expected} and got {record}", [before, poll, facts.final[expected]])
    # One member may begin too far behind the point at which another has stopped.
    of_groups: dict[tuple[str, str], dict[int, Operation]] = defaultdict(dict)
    for record, poll in facts.results("poll"):
        if poll.group and not (poll.transaction and facts.is_aborted(poll.transaction)):
            of_groups[poll.group, record.partition][record.offset] = poll
    for (group, partition), polls in of_groups.items():
        for earlier, later in itertools.pairwise([-1, *sorted(polls)]):
            if (expected := facts.next_in_log(partition, earlier + 1)) and expected.offset < later:
                yield Anomaly(f"the group {group} has skipped {expected}", [polls.get(earlier, facts.final[expected]), polls[later]])


def nonmonotonic_polls(facts: Facts) -> Anomalies:
    for position, before, record, poll in _steps_of_consumers(facts):
        if record.offset < position:
            yield Anomaly(f"{poll.client} was at offset {position} and got {record}", [before, poll])


def offsets_going_back(facts: Facts) -> Anomalies:
    return (anomaly for anomaly, is_stale in low_offset_fetches(facts) if not is_stale)


def low_offset_fetches(facts: Facts) -> Iterator[tuple[Anomaly, bool]]:
    """Each with whether it may be only stale: a coordinator that is cut off repeats its last offset while its successor takes commits."""
    commits = _offset_commits(facts)
    partitions = [fault for fault in facts.calls("fault") if "partition:" in fault.detail]
    # The highest offset that was fetched so far, and when it was fetched first.
    fetched: dict[tuple[str, str], tuple[Record, float]] = {}
    # From the end of each of these operations on, the offset is known to be committed.
    known = [(commit, position) for (_, position), attempts in commits.items() for commit in attempts
             if commit.is_ok and commit.call != "send-offsets"]
    known += [(fetch, position) for position, fetch in facts.results("fetch-offsets")]
    known.sort(key=lambda pair: -pair[0].ended)
    highest: dict[tuple[str, str], tuple[Operation, Record]] = {}
    for position, fetch in facts.results("fetch-offsets"):
        while known and known[-1][0].ended < fetch.began:
            proof, high = known.pop()
            if high >= highest.get((proof.group, high.partition), (proof, high))[1]:
                highest[proof.group, high.partition] = proof, high
        proof, high = highest.get((fetch.group, position.partition), (fetch, position))
        latest, since = fetched.get((fetch.group, position.partition), (None, 0))
        if not latest or position > latest:
            latest, since = fetched[fetch.group, position.partition] = position, fetch.began
        # A member may itself commit the lower offset later, and a commit that has failed may arrive at any time.
        if position < high and all(commit.is_ok and commit.ended < proof.began for commit in commits[fetch.group, position]):
            is_stale = position == latest and any(
                fault.began < proof.ended and since < fault.ended and fetch.began < fault.ended + RECONNECT_SECONDS for fault in partitions)
            yield Anomaly(f"the group {fetch.group} went back from {high} to {position}", [proof, fetch]), is_stale
            if not is_stale:
                del highest[fetch.group, position.partition]


def stuck_clients(facts: Facts) -> Anomalies:
    """Each producer, each watcher of offsets and each group must succeed after the last fault. A member may be without partitions."""
    healed = max((event.began for event in facts.calls("healed")), default=0)
    last, succeeded = {}, set()
    for operation in facts.operations:
        if operation.call in ("producer", "fetch-offsets", "send", "init", "commit"):
            who = operation.client
            is_success = operation.call in ("fetch-offsets", "commit") or operation.call == "send" and not operation.transaction
        elif operation.group:
            who = f"the group {operation.group}"
            is_success = operation.call in ("commit-offsets", "send-offsets") or operation.call == "accept" and bool(operation.results)
        else:
            continue
        last[who] = operation
        if is_success and operation.is_ok and operation.began > healed and facts.counts(operation):
            succeeded.add(who)
    for who in sorted(last.keys() - succeeded):
        yield Anomaly(f"{who} has not succeeded since the last fault", [last[who]])
    for event in facts.calls("out-of-sync"):
        yield Anomaly("some replicas have not rejoined the ISR", [event])


def unread_records(facts: Facts) -> Anomalies:
    """Each reader and group must reach the last record. A share group has no order, so it must get each record."""
    if unread := sorted({*partitions_of(*TOPICS)} - facts.read_to_the_end):
        yield Anomaly(f"the final read has not reached the end of {', '.join(unread)}",
                      [operation for operation in facts.operations if operation.client == FINAL_READER][-1:])
    polls = [poll for poll in facts.calls("poll") if poll.transaction in facts.committed]
    consumed = {record.partition for poll in polls for record in poll.results}
    if polls and (unread := sorted({*partitions_of(TRANSACTIONAL)} - consumed)):
        yield Anomaly(f"no committed transaction has consumed from {', '.join(unread)}", polls[-1:])
    last, seen = {opened.client: opened for opened in facts.calls("consumer") if not opened.group}, defaultdict(set)
    for read in facts.calls(*READS):
        if not read.transaction:
            last[read.group or read.client] = read
            seen[read.group or read.client].update(read.results)
    for who, read in last.items():
        owed = {record for partition in (partitions_of(PLAIN) if read.group else partitions_of(*TOPICS))
                for record in facts.logs[partition] if record.key == LAST_KEY or read.call == "acquire"}
        if unseen := sorted(owed - seen[who]):
            yield Anomaly(f"{'the group ' * bool(read.group)}{who} has not got {unseen[0]}", [facts.final[unseen[0]], read])


def missing_recoveries(facts: Facts) -> Anomalies:
    return (Anomaly(event.detail, [event]) for event in facts.calls("not-recovered"))


def exits(facts: Facts) -> Anomalies:
    return (Anomaly(event.detail, [event]) for event in facts.calls("exit"))


def _collisions(seen: Iterable[tuple[Record, Operation]], key: Callable[[Record], Hashable], text: str) -> Anomalies:
    first: dict[Hashable, tuple[Record, Operation]] = {}
    for record, operation in seen:
        other, other_operation = first.setdefault(key(record), (record, operation))
        if (other, other_operation) != (record, operation):
            yield Anomaly(f"{text}: {' and '.join(map(str, sorted({other, record})))}", [other_operation, operation])


def _offset_commits(facts: Facts) -> dict[tuple[str, Record], list[Operation]]:
    """For a group and a position, each call that may have committed it: in a transaction that is its commit, if there was one."""
    found = defaultdict(list)
    for operation in facts.calls("commit-offsets", "send-offsets"):
        for position in operation.arguments:
            found[operation.group, position].append(facts.commits.get(operation.transaction, operation))
    return found


def _steps_of_consumers(facts: Facts) -> Iterator[tuple[int, Operation, Record, Operation]]:
    """A consumer's position and the operation that set it, with its next record and poll. After a rebalance the position is unknown."""
    positions: dict[tuple[int, str], tuple[int, Operation]] = {}
    for operation in facts.operations:
        for partition in operation.rebalanced:
            positions.pop((operation.session, partition), None)
        if operation.call in ("assign", "seek"):
            positions |= {(operation.session, position.partition): (position.offset, operation) for position in operation.arguments}
        elif operation.call == "poll":
            for record in operation.results:
                if before := positions.get((operation.session, record.partition)):
                    yield *before, record, operation
                positions[operation.session, record.partition] = record.offset + 1, operation


CHECKS: dict[str, Callable[[Facts], Anomalies]] = {
    "Lost write": lost_writes, "Duplicate": duplicates, "Inconsistent offsets": inconsistent_offsets, "Unwritten read": unwritten_reads,
    "Nonmonotonic send": nonmonotonic_sends, "Aborted read (G1a)": aborted_reads, "Precommitted read": precommitted_reads,
    "Torn transaction": torn_transactions, "Cycle of reads (G1c)": read_cycles, "Processed twice": processed_twice,
    "Poll skip": skipped_records, "Nonmonotonic poll": nonmonotonic_polls, "Committed offset goes back": offsets_going_back,
    "No progress": stuck_clients, "No recovery": missing_recoveries, "Unseen record": unread_records, "Node ends by itself": exits}


def check(facts: Facts) -> dict[str, list[Anomaly]]:
    """Only the kinds that were found."""
    return {kind: found for kind, find in CHECKS.items() if (found := list(find(facts)))}
