"""Every row, and the groups in which they are usually run."""
import functools
from collections.abc import Sequence
from dataclasses import dataclass

from . import failover
from .model import BenchmarkError, Metric, Setup
from .nodes import SINGLE_REPLICA_INTERNAL_TOPICS
from .workloads import logs, scale, stability
from .workloads.base import FromStart, Steady
from .workloads.fetches import SINGLE_RECORDS, AgedFetch, ColdFetch, LibrdkafkaCatchUp, RawFetch, Sustained
from .workloads.generated import Produce, ProduceAmongAcls, Requests, ShareGroup, TlsFetch
from .workloads.keyed import Capacity, Keyed
from .workloads.perf_tools import ConsumerPerf, ProducerPerf
from .workloads.streams import JavaStream, LibrdkafkaStream

# By default Kafka keeps a deleted topic's files for a minute, and begins to delete or retain only half a minute after its start.
COMMON = (*SINGLE_REPLICA_INTERNAL_TOPICS, "log.segment.delete.delay.ms=250", "log.initial.task.delay.ms=0")
RETAINING = (*COMMON, "log.retention.check.interval.ms=250")
ONE, THREE = Setup(1, COMMON), Setup(3, COMMON)
ONE_RETAINING, THREE_RETAINING = Setup(1, RETAINING), Setup(3, RETAINING)
SECURED = Setup(1, RETAINING, security="beside plaintext")
THREE_SECURED = Setup(3, COMMON, security="everywhere")
ONE_UNTOUCHED, THREE_UNTOUCHED = Setup(1, SINGLE_REPLICA_INTERNAL_TOPICS), Setup(3, SINGLE_REPLICA_INTERNAL_TOPICS)

CPU_GB, CPU_REQUEST = Metric("brokerCpuMsPerGb", "CPU, ms/GB"), Metric("brokerCpuUsPerRequest", "CPU, us/request")
CPU_RECORD, CPU_SECOND = Metric("brokerCpuUsPerRequest", "CPU, us/record"), Metric("cpuMsPerSecond", "CPU, ms/s")
THROUGHPUT, RATE = Metric("megabytesPerSecond", "MB/s", "more"), Metric("requestsPerSecond", "requests/s", "more")
P50, P99 = Metric("p50Us", "p50, us"), Metric("p99Us", "p99, us")
BYTES, ROUND_TRIPS, PIPELINED = (THROUGHPUT, P99, CPU_GB), (RATE, P50, P99, CPU_REQUEST), (RATE, P99, CPU_REQUEST)
DELIVERIES = (Metric("recordsPerSecond", "records/s", "more"), Metric("brokerCpuMsPerMillionRecords", "CPU, ms/million records"))
LONGEST_GAP = Metric("longestGapMs", "longest time without an acknowledgement, ms")
CROWDED = (
    Metric("createdMs", "creation, ms"), Metric("kibPerReplica", "memory, KiB/replica"), Metric("cpuMsPerSecond", "idle CPU, ms/s"),
    Metric("descriptors", "open files"), Metric("mappings", "mappings"), Metric("answerMs", "Metadata for all, ms"), P50, P99)


@dataclass(frozen=True)
class Row:
    name: str
    title: str
    workload: Steady | FromStart
    metrics: tuple[Metric, ...]
    setup: Setup = ONE


PERF_TOOLS = [
    Row("perf-produce", "one node, full speed", ProducerPerf(60_000, first_warmup_seconds=60), (THROUGHPUT, CPU_GB)),
    Row("perf-produce-3", "three replicas, full speed", ProducerPerf(30_000, first_warmup_seconds=100), (THROUGHPUT, CPU_GB), THREE),
    Row("perf-consume", "one node, full speed", ConsumerPerf(), (THROUGHPUT, CPU_GB)),
]

# Retention is checked often enough to be inside a slice of five minutes.
KEYED_PROPERTIES = (*COMMON, "log.retention.check.interval.ms=30000")
ONE_KEYED, THREE_KEYED = Setup(1, KEYED_PROPERTIES), Setup(3, KEYED_PROPERTIES)
P999 = Metric("p999Us", "p99.9, us")
TAIL = (CPU_RECORD, P50, P99, P999, Metric("p9999Us", "p99.99, us"), *(Metric(field, unit, is_context=True) for field, unit in [
    ("records", "records in a slice"), ("floorP999Us", "the floor of p99.9, us"), ("clientPauseMaxUs", "the client's longest pause, us"),
    ("machinePauseP999Us", "p99.9 of a thread that only sleeps, us"), ("machinePauseMaxUs", "its longest pause, us")]))
# At these rates Kafka keeps up on two cores that it shares with the clients.
KEYED = [
    Row(f"keyed-{name}-{partitions}", f"{nodes}, {partitions} partitions, {rate:,} keyed records/s",
        Keyed(rate, partitions, is_durable, has_limit=not is_durable), TAIL, setup)
    for name, nodes, rate, is_durable, setup in [
        ("1", "one node", 5_000, False, ONE_KEYED), ("3", "three nodes", 200, False, THREE_KEYED),
        ("sync", "three nodes, flush.messages=1", 50, True, THREE_KEYED)]
    for partitions in (16, 100)]
CAPACITY = [
    Row(f"capacity-{setup.nodes}", f"{nodes}, 16 partitions, the most keyed records with p99 below 50 ms", Capacity(rate, 16),
        (Metric("recordsPerSecond", "records/s", "more"), THROUGHPUT,
         Metric(CPU_RECORD.field, "CPU at that rate, us/record", is_context=True)), setup)
    for nodes, rate, setup in [("one node", 20_000, ONE_KEYED), ("three nodes", 1_000, THREE_KEYED)]]
VANISHED = (Metric("vanishing, until its partition has another leader", "machine vanishes: until another node leads, ms"),)
FAILOVER = [
    Row(name, f"{title}; the worst of three nodes",
        FromStart(functools.partial(failover.worst_times, [loss for loss in losses for _ in range(failover.NODES)], timeouts), seconds,
                  "Java's producer and librdkafka", needs_java_tools=True, is_series=True),
        (*(Metric(f"{loss}, gap of the {client} producer", f"{words}: pause of {client}, ms")
           for loss, words in losses.items() for client in ("Java", "librdkafka")), *(VANISHED if "vanishing" in losses else ())),
        Setup(failover.NODES, (*failover.PROPERTIES, *timeouts.brokers)))
    for name, title, losses, timeouts, seconds in [
        ("failover", "a leader's process ends", {"SIGKILL": "killed", "SIGTERM": "stopped in order"}, failover.Timeouts(), 600),
        ("vanish", "a leader's machine vanishes", {"vanishing": "machine vanishes"}, failover.Timeouts(), 660),
        ("vanish-short", "the same with short timeouts", {"vanishing": "machine vanishes"}, failover.SHORT_TIMEOUTS, 300)]]
KILL = Row("kill", "a leader that is also the active controller is killed",
           FromStart(failover.kill_of_controller, 110, "Java's producer and librdkafka", needs_java_tools=True),
           tuple(Metric(f"SIGKILL, gap of the {client} producer", f"pause of {client}, ms") for client in ("Java", "librdkafka")),
           Setup(failover.NODES, failover.PROPERTIES))

# With Java's limit of five requests in flight, a broker that falls behind gets larger batches instead of an endless queue.
UNBATCHED = ("linger.ms=0", "max.in.flight=5")
BATCHES = Metric("batchesPerSecond", "batches/s", "more")
STEADY_PRODUCER = LibrdkafkaStream(80_000)
ONE_PARTITION = [
    # A slice fits into one segment. A roll at its very end would put an accidental part of the segment's flush into the figure.
    Row("rd-produce-1k", "produce 80,000 records/s of 1 KiB", STEADY_PRODUCER, (CPU_GB,)),
    Row("rd-produce-100b", "produce 200,000 records/s of 100 B", LibrdkafkaStream(200_000, record_bytes=100), (CPU_GB,)),
    Row("rd-produce-lz4", "produce 50,000 records/s of 1 KiB, lz4",
        LibrdkafkaStream(50_000, producer_configs=("compression.type=lz4",)), (CPU_GB,)),
    Row("rd-end-to-end", "end to end, 2,000 records/s", LibrdkafkaStream(2_000, consumers=1, producer_configs=UNBATCHED),
        (P50, P99, CPU_RECORD)),
    Row("rd-catch-up", "catch-up, four consumers", LibrdkafkaCatchUp(4), (CPU_GB, THROUGHPUT)),
    Row("rd-fan-out", "fan-out of 20,000 records/s to eight", LibrdkafkaStream(20_000, consumers=8), (CPU_GB,)),
    Row("java-tools", "produce and consume 20,000 records/s", JavaStream(20_000, consumers=1), (CPU_GB,)),
    Row("rd-three-nodes", "three nodes, end to end, 2,000 records/s", LibrdkafkaStream(2_000, consumers=1, producer_configs=UNBATCHED),
        (CPU_RECORD, P50, P99, BATCHES), THREE),
]

# Java's perf tool has no keys. Its default partitioner would fill one partition after the other.
ROUND_ROBIN = "partitioner.class=org.apache.kafka.clients.producer.RoundRobinPartitioner"
PRODUCTION_TITLE = "three nodes, TLS, SCRAM, ACLs, 100 partitions, 100 records/s"
# Kafka's three JVMs keep up with this rate on two cores. At so low a rate they compile for minutes.
REAL = [
    Row("production", PRODUCTION_TITLE, LibrdkafkaStream(
        100, consumers=1, partitions=100, producer_configs=("enable.idempotence=true",), is_secured=True, has_limit=False,
        first_warmup_seconds=150, commits=True),
        (CPU_RECORD, P50, P99), THREE_SECURED),
    Row("java-production", PRODUCTION_TITLE, JavaStream(
        100, consumers=1, partitions=100, producer_configs=(ROUND_ROBIN,), is_secured=True, has_limit=False,
        first_warmup_seconds=150, start_seconds=10),
        (CPU_RECORD,), THREE_SECURED),
    Row("sustained", "full speed for three minutes, beside a consumer that reads from the disk", Sustained(),
        (THROUGHPUT, P999, LONGEST_GAP, CPU_GB),
        ONE_RETAINING),
    *(Row(f"{client}-partitions-{count}", f"three nodes, {count:,} partition(s), 250 records/s", workload, metrics, THREE)
      for count in (1, 1000) for client, workload, metrics in [
          ("rd", LibrdkafkaStream(250, consumers=1, partitions=count, producer_configs=UNBATCHED, has_limit=False), (CPU_RECORD, P99)),
          ("java", JavaStream(250, consumers=1, partitions=count, producer_configs=(ROUND_ROBIN, "linger.ms=0"), has_limit=False,
                              start_seconds=10), (CPU_RECORD,))]),
    Row("connections-2000", "2,000 connections, each a record a second", Requests("paced", "--connections 2000 --rate 2000 --acks -1"),
        (CPU_RECORD, P99)),
    Row("groups-200", "200 groups on one topic, 10 records/s", LibrdkafkaStream(10, consumers=200, has_limit=False, commits=True),
        (CPU_RECORD, P99)),
]

LARGE_BATCHES = "--batch-records 1000 --depth 5"
DURABLE = "--connections 64 --acks -1"
PRODUCE = [
    Row("java-produce", "produce 20,000 records/s of 1 KiB", JavaStream(20_000, consumers=0), (CPU_GB,)),
    *(Row(name, title, workload, metrics, ONE_RETAINING) for name, title, workload, metrics in [
        ("produce-1m", "produce 1 MB batches, 5 in flight", Produce(LARGE_BATCHES), BYTES),
        ("produce-16k", "produce 16 KB batches on 16 connections, 5 in flight",
         Produce("--batch-records 15 --depth 5 --connections 16", partitions=16), BYTES),
        ("produce-100b", "produce 16 KB batches of 100 B records, 5 in flight",
         Produce("--batch-records 145 --record-bytes 100 --depth 5"), BYTES),
        ("produce-1k-depth1", "produce one record, one in flight", Produce(""), ROUND_TRIPS),
        ("produce-1k-depth64", "produce one record, 64 in flight", Produce("--depth 64"), PIPELINED),
        *((f"produce-{codec}", f"produce {codec} batches of 64 records, 5 in flight",
           Produce(f"--batch-records 64 --depth 5 --codec {codec}"), BYTES) for codec in ("lz4", "zstd", "snappy", "gzip")),
        ("idempotent-16k", "produce 16 KB batches idempotently, 5 in flight",
         Produce("--batch-records 15 --depth 5 --acks -1 --idempotent"), BYTES),
    ]),
    Row("replicated-1m", "three replicas, 1 MB batches, 5 in flight", Produce(f"{LARGE_BATCHES} --acks -1"), BYTES, THREE_RETAINING),
    Row("replicated-1k", "three replicas, one record, one in flight", Produce("--acks -1"), ROUND_TRIPS, THREE_RETAINING),
    Row("replicated-1k-depth64", "three replicas, one record, 64 in flight", Produce("--acks -1 --depth 64"), PIPELINED, THREE_RETAINING),
]
DURABLE_ROWS = [
    Row("durable-1", "flush.messages=1, 64 producers, one partition", Produce(DURABLE, is_durable=True), PIPELINED),
    Row("durable-64", "flush.messages=1, 64 producers, 64 partitions", Produce(DURABLE, partitions=64, is_durable=True), PIPELINED),
    Row("durable-replicated", "flush.messages=1, 64 producers, three replicas", Produce(DURABLE, is_durable=True), PIPELINED, THREE),
]
FETCH = [
    *(Row(f"fetch-{name}{suffix}", f"catch-up, {size // 1024:,} KiB responses, {readers}", RawFetch(size, consumers), BYTES)
      for name, size in (("1m", 1 << 20), ("64k", 1 << 16))
      for suffix, consumers, readers in (("", 1, "one consumer"), ("-4", 4, "four consumers"))),
    Row("fetch-cold", "ApiVersions on 4 connections beside a consumer", ColdFetch(),
        (Metric("warmP99Us", "p99 while it reads from memory, us"), Metric("p99Us", "p99 while it reads from the disk, us"), THROUGHPUT)),
    Row("tail-1k", "end to end, 1,000 records/s", Requests("tail", "--rate 1000"), (P50, P99, CPU_RECORD)),
    Row("ping-depth1", "ApiVersions, one in flight", Requests("ping", partitions=0), ROUND_TRIPS),
    Row("ping-depth64", "ApiVersions, 64 in flight", Requests("ping", "--depth 64", partitions=0), PIPELINED),
]
COORDINATORS = [
    Row("commit-depth1", "offset commits on 8 connections", Requests("commit", "--connections 8"), ROUND_TRIPS),
    Row("rebalance-200", "200 members of one group", Requests("rebalance", "--members 200", partitions=0),
        (Metric("formedMs", "until all are in one generation, ms"), Metric("grownMs", "until one more is in, ms"))),
    Row("heartbeat-10k", "10,000 members that heartbeat every 3 s",
        Requests("heartbeat", "--members 10000", partitions=0, overhead_seconds=60), (CPU_SECOND,)),
    Row("transactions-1", "transactions of one record, 1 producer", Requests("transactions"), ROUND_TRIPS),
    Row("transactions-10", "transactions of one record, 10 producers", Requests("transactions", "--connections 10", 10), ROUND_TRIPS),
    Row("transactions-librdkafka", "transactions of one record, 10 producers",
        Requests("librdkafka", "--connections 10", 10, client="librdkafka"),
        (RATE, P50, P99, Metric("firstMs", "a producer's first, ms"), Metric("worstLaterMs", "the worst after that, ms"))),
    Row("reload-1m", "1,000,000 committed offsets after a restart", FromStart(scale.reload, 60),
        (Metric("loadedMs", "from the first response until they are served, ms"),),
        Setup(1, (*SINGLE_REPLICA_INTERNAL_TOPICS, "offsets.topic.num.partitions=1"))),
]
SECURED_ROWS = [Row(name, title, workload, metrics, SECURED) for name, title, workload, metrics in [
    ("tls-connect", "full TLS handshakes, 4 at once", Requests("connect", "--connections 4", 0, "tls"), (RATE, CPU_REQUEST)),
    ("tls-produce", "produce 1 MB batches over TLS, 5 in flight", Produce(LARGE_BATCHES, listener="tls"), (THROUGHPUT, CPU_GB)),
    ("tls-fetch", "catch-up over TLS, 1 MiB responses", TlsFetch(1 << 20, 1), (THROUGHPUT, CPU_GB)),
    ("tls-one", "produce one record over TLS, one in flight", Produce("", listener="tls"), (RATE, CPU_REQUEST)),
    ("scram-connect", "authentications by SCRAM-SHA-256, 4 at once", Requests("connect", "--connections 4", 0, "scram"),
     (RATE, CPU_REQUEST)),
    ("acls-produce", "produce one record among 10,000 ACLs, 64 in flight", ProduceAmongAcls("--depth 64"), (RATE, CPU_REQUEST)),
]]
QUEUES = [
    Row("share-each", "10 members acknowledge record by record", ShareGroup("share", "--connections 10 --max-records 1", 1), DELIVERIES),
    Row("share-1", "a share group of one member", ShareGroup("share", ""), DELIVERIES),
    Row("share-10", "a share group of 10 members", ShareGroup("share", "--connections 10"), DELIVERIES),
    Row("share-tail", "from produce to delivery in a share group", Requests("tail", "--share"), (P50, P99)),
    Row("share-hold", "250 share groups hold 2,000 records each", FromStart(scale.share_hold, 60),
        (Metric("kibPerMillionRecords", "memory, KiB/million records"), Metric("residentKib", "resident, KiB")), ONE_UNTOUCHED),
]
SCALE = [
    Row("start", "a start, then idle", FromStart(scale.start, 40), (
        Metric("readyMs", "first response, ms"), Metric("residentMib", "resident, MiB"), Metric("anonymousMib", "anonymous, MiB"),
        Metric("cpuMsPerSecond", "idle CPU, ms/s"), Metric("kibPerConnection", "per idle connection, KiB")), ONE_UNTOUCHED),
    Row("busy-memory", "a start, then the load of rd-produce-1k",
        FromStart(functools.partial(scale.memory_under, STEADY_PRODUCER), 35, STEADY_PRODUCER.client),
        (Metric("peakMib", "peak resident, MiB"), Metric("anonymousMib", "anonymous at the end, MiB"))),
    Row("cluster-start", "a start of three nodes", FromStart(scale.cluster_start, 25),
        (Metric("servingMs", "until each lists all three, ms"), Metric("acknowledgedMs", "until a record is acknowledged, ms")),
        THREE_UNTOUCHED),
    Row("topic-memory", "memory while 150 topics a second are added", scale.TopicMemory(),
        (Metric("kibPerTopic", "per topic, KiB"), Metric("residentMib", "resident, MiB")), ONE_UNTOUCHED),
    Row("many-topics", "many topics of one partition (--topics)", FromStart(scale.many_topics, 240), (
        Metric("singlePerSecond", "created/s, one a request", "more"), Metric("singleP99Us", "p99, one a request, us"),
        Metric("batchedPerSecond", "created/s, 100 a request", "more"), Metric("usablePerSecond", "created and served/s", "more"),
        Metric("kibPerPartition", "memory, KiB/partition"), Metric("metadataMs", "Metadata for all, ms"),
        Metric("loadedMs", "restart until all have leaders, ms"), Metric("killedMs", "the same after kill -9, ms"),
        Metric("deletedPerSecond", "deleted/s", "more")), ONE_UNTOUCHED),
    Row("many-partitions", "many partitions on one node (--partitions)", FromStart(scale.many_partitions, 400),
        (*CROWDED, Metric("stoppedMs", "stop, ms"), Metric("loadedMs", "restart until all have leaders, ms")), ONE_UNTOUCHED),
    Row("many-replicas", "half as many partitions, with three replicas", FromStart(scale.many_replicas, 600),
        (*CROWDED, Metric("failoverMs", "kill -9 until all have leaders, ms"), Metric("loadedMs", "restart until all are in sync, ms")),
        THREE_UNTOUCHED),
]
ONE_RECORD = "one record of 100 B in a batch"
# Kafka sends a page without reading it, so what its first use costs falls to the consumer.
CONSUMER_CPU_GB = Metric("clientCpuMsPerGb", "the consumer's CPU, ms/GB")
OLD_RECORDS = [Row(name, f"catch-up on {title}", workload, (CPU_GB, CONSUMER_CPU_GB)) for name, title, workload in [
    ("aged-1", "cached records older than a minute, batches of 15 KB", AgedFetch(1)),
    ("aged-4", "cached records older than a minute, four consumers together", AgedFetch(4)),
    ("aged-disk", "records from the disk, batches of 15 KB", AgedFetch(1, is_cached=False)),
    ("aged-small", f"cached records older than a minute, {ONE_RECORD}", AgedFetch(1, SINGLE_RECORDS)),
    ("aged-small-disk", f"records from the disk, {ONE_RECORD}", AgedFetch(1, SINGLE_RECORDS, is_cached=False)),
]]
COMPACTING = Setup(1, (*COMMON, "log.cleaner.backoff.ms=20"))
COMPACTION = [Row(name, f"compaction, {title}", workload, (THROUGHPUT, CPU_GB), COMPACTING) for name, title, workload in [
    ("compaction", "records of 100 B in batches of up to 1 MB", logs.Compaction(2_500_000, 64 << 20)),
    ("compaction-small", ONE_RECORD, logs.Compaction(500_000, 16 << 20, ("batch.num.messages=1",), overhead_seconds=10)),
    ("compaction-zstd", "up to 100 records of 100 B in a zstd batch",
     logs.Compaction(1_000_000, 8 << 20, ("batch.num.messages=100", "compression.type=zstd"))),
]]
STRAIN = [
    Row("crash-start", "a start after kill -9 with a cold cache; 10 GB in 200 active segments", logs.CrashStart(),
        (Metric("acknowledgedMs", "until a record is acknowledged, ms"), Metric("readMegabytes", "read from the disk, MB")),
        Setup(1, (*SINGLE_REPLICA_INTERNAL_TOPICS, "log.retention.ms=-1"))),
    *(Row(name, f"three nodes on one disk, at full speed for three minutes{more}", stability.SharedDisk(),
          (THROUGHPUT, LONGEST_GAP, Metric("peakGib", "peak use of the disk, GiB"), Metric("peakSeconds", "that peak, MB for each MB/s"),
           Metric("elections", "elections of the quorum, in all", counts_events=True),
           Metric("isrShrinks", "shrunk ISRs, in all", counts_events=True)), Setup(3, (*RETAINING, *timeouts)))
      for name, more, timeouts in [("shared-disk", "", ()), ("shared-disk-short", ", short timeouts", failover.SHORT_TIMEOUTS.brokers)]),
    *OLD_RECORDS,
    Row("replicated-20ms", "two replicas, 20 ms apart, with default socket buffers", Produce(f"{LARGE_BATCHES} --acks -1"), (THROUGHPUT,),
        Setup(2, RETAINING, is_distant=True)),
    *COMPACTION,
    *(Row(f"scraped-{count // 1000}k", f"1,000 records/s beside Metadata for {count:,} partitions; ours is also scraped",
          FromStart(functools.partial(stability.scraped, count), 200), (Metric("longestMs", "longest wait, ms"), P99), ONE_UNTOUCHED)
      for count in (10_000, 100_000)),
]

ROWS = {row.name: row for rows in (
    PERF_TOOLS, KEYED, CAPACITY, [KILL], FAILOVER, REAL, ONE_PARTITION, STRAIN, PRODUCE, DURABLE_ROWS, FETCH, COORDINATORS, SECURED_ROWS,
    QUEUES, SCALE) for row in rows}
GROUPS = {
    "headline": [*PERF_TOOLS, ROWS["rd-produce-1k"], ROWS["keyed-1-100"], ROWS["production"], KILL, ROWS["start"], ROWS["busy-memory"]],
    "capacity": CAPACITY,
    "failovers": FAILOVER,
    "keyed": KEYED,
    "one-partition": ONE_PARTITION,
    "librdkafka": [row for row in ONE_PARTITION if row.workload.client == "librdkafka"],
    "real": [*REAL, *(ROWS[name] for name in (
        "produce-1k-depth1", "tls-one", "produce-1m", "tls-produce", "fetch-1m", "tls-fetch", "cluster-start"))],
    "hard": [ROWS["fetch-1m-4"], ROWS["replicated-1m"], ROWS["topic-memory"]],
    # Kafka needs more open files, mappings and heap for 100,000 partitions than it gets by default.
    "strain": [row for row in STRAIN if row.name != "scraped-100k"],
    "batch-sizes": [row for row in (*OLD_RECORDS, *COMPACTION) if row.name != "aged-4"],
    "durable": DURABLE_ROWS,
    "secured": SECURED_ROWS,
    "queues": QUEUES,
    "all": list(ROWS.values()),
}


def select(names: Sequence[str]) -> list[Row]:
    """The rows and groups of these names. Rows that can share brokers follow each other."""
    if unknown := [name for name in names if name not in ROWS and name not in GROUPS]:
        raise BenchmarkError(f"there is no row or group named {', '.join(unknown)}; --list shows them")
    rows = list({row.name: row for name in names for row in GROUPS.get(name) or [ROWS[name]]}.values())
    setups = [row.setup for row in rows]
    return sorted(rows, key=lambda row: setups.index(row.setup))
