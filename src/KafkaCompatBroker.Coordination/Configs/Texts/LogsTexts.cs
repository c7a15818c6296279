namespace KafkaCompatBroker.Coordination.Configs.Texts;

/// <summary>What the properties of logs, replication and remote storage do.</summary>
internal static class LogsTexts
{
    public const string All = """
        alter.log.dirs.replication.quota.window.num: How many windows are remembered to measure moves between log directories.
        alter.log.dirs.replication.quota.window.size.seconds: Length in seconds of one window by which moves between log
          directories are measured.
        compression.gzip.level: How hard gzip tries when the broker compresses, 1 to 9. -1 is its default; more is smaller and
          slower.
        compression.lz4.level: How hard lz4 tries when the broker compresses, 1 to 17. More is smaller and slower.
        compression.type: How records are compressed on disk: producer keeps what the producer chose and costs nothing. Any other
          value makes the broker unpack and pack what comes otherwise.
        compression.zstd.level: How hard zstd tries when the broker compresses, up to 22. More is smaller and slower.
        cordoned.log.dirs: Log directories that get no new replicas, or * for all; what is there stays. For disks that are full or
          about to be replaced.
        default.replication.factor: Replicas of a topic that is created without saying how many. With 1, a broker that fails takes
          its partitions with it.
        delete.records.purgatory.purge.interval.requests: After so many requests, DeleteRecords that are done are forgotten. No
          effect in this broker.
        errors.deadletterqueue.group.enable: Whether share groups may use this topic for records that nobody could process.
        fetch.max.bytes: Most bytes that one fetch brings, whatever the client asks for. The first batch is sent even if it is
          larger.
        fetch.purgatory.purge.interval.requests: After so many requests, fetches that are done are forgotten. No effect in this
          broker.
        follower.fetch.last.tiered.offset.enable: Whether a new replica begins behind what is in remote storage. No effect in this
          broker.
        follower.replication.throttled.rate: Bytes a second that this broker copies of the replicas in
          follower.replication.throttled.replicas. Too low, they never catch up.
        follower.replication.throttled.replicas: Replicas whose copying is slowed down on the broker that copies, as
          PARTITION:BROKER separated by commas, or * for all.
        internal.segment.bytes: Size of a segment, for tests that want smaller ones than segment.bytes allows.
        leader.replication.throttled.rate: Bytes a second that this broker sends to the replicas in
          leader.replication.throttled.replicas. Too low, they never catch up.
        leader.replication.throttled.replicas: Replicas whose copying is slowed down on the broker that leads, as PARTITION:BROKER
          separated by commas, or * for all.
        log.cleaner.backoff.ms: How long the cleaner rests when there is nothing to compact, in milliseconds.
        log.cleaner.dedupe.buffer.size: Memory in bytes for the keys that all cleaner threads compare. A larger one compacts more
          at once.
        log.cleaner.delete.retention.ms: How long a compacted topic keeps the marker of a deleted key, in milliseconds. Consumers
          that read from the start and take longer may see deleted keys.
        log.cleaner.enable: Whether topics with cleanup.policy=compact are compacted. Off, they grow for ever.
        log.cleaner.io.buffer.load.factor: How full the memory for keys may become, 0 to 1.
        log.cleaner.io.buffer.size: Memory in bytes by which all cleaner threads read and write. No effect in this broker.
        log.cleaner.io.max.bytes.per.second: Most bytes that all cleaner threads read and write in a second. Lower it when
          compaction slows clients down.
        log.cleaner.max.compaction.lag.ms: A record waits no longer than so many milliseconds for compaction, whatever else holds
          it back.
        log.cleaner.min.cleanable.ratio: Share of a log that must be new before it is compacted, 0 to 1. Lower wastes less disk
          and compacts more often.
        log.cleaner.min.compaction.lag.ms: For so many milliseconds a record is not compacted away, so that consumers can see
          every value.
        log.cleaner.threads: Threads that compact logs. More keep up with more compacted partitions, and read and write more at
          once.
        log.cleanup.policy: What happens to old records: delete drops them by age and size, compact keeps the newest of each key.
          Both together do both.
        log.dir.failure.timeout.ms: A broker that cannot tell the controller of a failed log directory for so many milliseconds
          ends, so that others take over.
        log.dir: Directory for records, when log.dirs is not set.
        log.dirs: Directories for records, separated by commas; new partitions go where the fewest are. When one fails, the others
          go on.
        log.flush.interval.messages: After so many records a log is forced to disk. The default leaves it to the system: replicas,
          not the disk, protect records.
        log.flush.interval.ms: Records are forced to disk at the latest after so many milliseconds. Short times cost much
          throughput.
        log.flush.offset.checkpoint.interval.ms: How often it is noted up to where logs are safe on disk, in milliseconds. Longer
          makes the start after a crash slower.
        log.flush.scheduler.interval.ms: How often it is looked for logs that have to be forced to disk, in milliseconds.
        log.flush.start.offset.checkpoint.interval.ms: How often the first offsets of logs are noted on disk, in milliseconds.
        log.index.interval.bytes: The index gets an entry after so many bytes of records. Fewer bytes find an offset faster and
          need a larger index.
        log.index.size.max.bytes: Largest index of a segment in bytes; when it is full a new segment begins.
        log.initial.task.delay.ms: Housekeeping of logs begins so many milliseconds after the start.
        log.local.retention.bytes: Bytes of a partition that stay on this broker when the rest is in remote storage. No effect in
          this broker.
        log.local.retention.ms: Milliseconds that records stay on this broker when they are in remote storage. No effect in this
          broker.
        log.message.timestamp.after.max.ms: A record whose timestamp is more than so many milliseconds in the future is refused.
        log.message.timestamp.before.max.ms: A record whose timestamp is more than so many milliseconds in the past is refused.
        log.message.timestamp.type: Which time a record carries: CreateTime is the producer's, LogAppendTime the broker's.
        log.preallocate: Whether the file of a segment gets its whole size at once. No effect in this broker.
        log.remote.copy.lag.bytes: Segments are copied to remote storage when so many newer bytes follow them. No effect in this
          broker.
        log.remote.copy.lag.ms: Segments are copied to remote storage after so many milliseconds. No effect in this broker.
        log.retention.bytes: Old segments are deleted when a partition is larger than so many bytes. -1 sets no limit; it holds
          for each partition, not for the topic.
        log.retention.check.interval.ms: How often it is looked for segments that can be deleted, in milliseconds.
        log.retention.hours: Records are deleted after so many hours, unless log.retention.minutes or log.retention.ms says
          otherwise.
        log.retention.minutes: Records are deleted after so many minutes, unless log.retention.ms says otherwise.
        log.retention.ms: Segments whose newest record is older than so many milliseconds are deleted. -1 keeps them for ever.
        log.roll.hours: A new segment begins after so many hours, unless log.roll.ms says otherwise.
        log.roll.jitter.hours: A segment may begin up to so many hours earlier, unless log.roll.jitter.ms says otherwise.
        log.roll.jitter.ms: A segment may begin up to so many milliseconds earlier, by chance, so that not all logs do it at once.
        log.roll.ms: A new segment begins after so many milliseconds even if the old one is not full. Only closed segments are
          deleted or compacted.
        log.segment.bytes: Size in bytes at which a new segment begins. Smaller ones are deleted sooner and need more files.
        log.segment.delete.delay.ms: The files of a deleted segment leave the disk so many milliseconds later, when nobody reads
          them any more.
        max.decompressed.message.bytes: Largest size of a batch in bytes after it is unpacked. It protects the broker from small
          batches that unpack to huge ones.
        max.incremental.fetch.session.cache.slots: Clients whose fetches name only what has changed. More clients than that send
          and get larger requests.
        message.max.bytes: Largest batch of records in bytes, as it is sent. Consumers and followers get a larger one all the same
          when it is the first.
        min.insync.replicas: Replicas that must be in sync for a producer with acks=all; with fewer it is refused. 2 of 3 replicas
          is usual: one may fail, and no record is lost.
        num.recovery.threads.per.data.dir: Threads for each log directory that check logs after a crash and load them at the
          start. More start faster on fast disks.
        num.replica.alter.log.dirs.threads: Threads that move replicas between log directories. No effect in this broker.
        num.replica.fetchers: Connections by which this broker copies from each other one. More help when followers lag although
          the network has room.
        producer.purgatory.purge.interval.requests: After so many requests, produces that are done are forgotten. No effect in this
          broker.
        remote.fetch.max.wait.ms: How long a fetch waits for remote storage, in milliseconds. No effect in this broker.
        remote.list.offsets.request.timeout.ms: How long a search by time waits for remote storage, in milliseconds. No effect in
          this broker.
        remote.log.copy.disable: Whether no more segments of this topic are copied to remote storage; what is there can be read.
        remote.log.delete.on.disable: Whether remote segments are deleted when remote.storage.enable is switched off. No effect in
          this broker.
        remote.log.index.file.cache.total.size.bytes: Disk in bytes for indexes of remote segments. No effect in this broker.
        remote.log.index.file.cache.ttl.ms: Indexes of remote segments that nobody used for so many milliseconds are dropped. No
          effect in this broker.
        remote.log.manager.copier.thread.pool.size: Threads that copy segments to remote storage. No effect in this broker.
        remote.log.manager.copy.max.bytes.per.second: Bytes a second that are copied to remote storage. No effect in this broker.
        remote.log.manager.copy.quota.window.num: How many windows are remembered to measure copying to remote storage. No effect in
          this broker.
        remote.log.manager.copy.quota.window.size.seconds: Length in seconds of one window by which copying to remote storage is
          measured. No effect in this broker.
        remote.log.manager.expiration.thread.pool.size: Threads that delete old segments from remote storage. No effect in this
          broker.
        remote.log.manager.fetch.max.bytes.per.second: Bytes a second that are read from remote storage. No effect in this broker.
        remote.log.manager.fetch.quota.window.num: How many windows are remembered to measure reading from remote storage. No effect
          in this broker.
        remote.log.manager.fetch.quota.window.size.seconds: Length in seconds of one window by which reading from remote storage is
          measured. No effect in this broker.
        remote.log.manager.follower.thread.pool.size: Threads that follow what leaders keep in remote storage. No effect in this
          broker.
        remote.log.manager.task.interval.ms: How often work for remote storage is looked for, in milliseconds. No effect in this
          broker.
        remote.log.manager.task.retry.backoff.max.ms: Longest pause after work for remote storage that failed, in milliseconds. No
          effect in this broker.
        remote.log.manager.task.retry.backoff.ms: First pause after work for remote storage that failed, in milliseconds. No effect
          in this broker.
        remote.log.manager.task.retry.jitter: Share by which pauses after failed work for remote storage differ by chance, 0 to 0.5.
          No effect in this broker.
        remote.log.manager.thread.pool.size: Threads for remote storage where no other setting says how many.
        remote.log.metadata.custom.metadata.max.bytes: Bytes that a storage plugin may add to what is known of a remote segment. No
          effect in this broker.
        remote.log.metadata.manager.class.name: Class that keeps what is known of remote segments. No effect in this broker.
        remote.log.metadata.manager.class.path: Where the class of remote.log.metadata.manager.class.name is found.
        remote.log.metadata.manager.impl.prefix: Settings that begin like this are handed to the class of
          remote.log.metadata.manager.class.name. No effect in this broker.
        remote.log.metadata.manager.listener.name: Listener by which the class of remote.log.metadata.manager.class.name reaches
          brokers. No effect in this broker.
        remote.log.reader.max.pending.tasks: Reads of remote storage that may wait; more are refused. No effect in this broker.
        remote.log.reader.threads: Threads that read from remote storage. No effect in this broker.
        remote.log.storage.manager.class.name: Class that reads and writes remote storage. No effect in this broker.
        remote.log.storage.manager.class.path: Where the class of remote.log.storage.manager.class.name is found.
        remote.log.storage.manager.impl.prefix: Settings that begin like this are handed to the class of
          remote.log.storage.manager.class.name. No effect in this broker.
        remote.log.storage.system.enable: Whether this broker uses remote storage at all.
        remote.storage.enable: Whether old segments of this topic go to remote storage.
        replica.alter.log.dirs.io.max.bytes.per.second: Bytes a second that moves between log directories may copy.
        replica.fetch.backoff.ms: Pause after a fetch from a leader that failed, in milliseconds.
        replica.fetch.max.bytes: Bytes that a follower asks for of each partition. A larger batch comes all the same.
        replica.fetch.min.bytes: A leader answers a follower when so many bytes are there, or replica.fetch.wait.max.ms is over.
        replica.fetch.response.max.bytes: Most bytes that one fetch of a follower brings, all partitions together.
        replica.fetch.wait.max.ms: How long a leader may wait for new records before it answers a follower, in milliseconds. It
          must be shorter than replica.lag.time.max.ms.
        replica.high.watermark.checkpoint.interval.ms: How often it is noted on disk up to where records are committed, in
          milliseconds.
        replica.lag.time.max.ms: A follower that has not caught up for so many milliseconds is in sync no more. Shorter answers
          producers sooner after a failure, and drops replicas that are only slow.
        replica.selector.class: Which replica consumers read from; org.apache.kafka.common.replica.RackAwareReplicaSelector sends
          them to one in their rack. Without it they read from the leader.
        replica.socket.receive.buffer.bytes: Receive buffer of the sockets by which this broker copies, in bytes.
        replica.socket.timeout.ms: How long a follower waits for the answer of a leader, in milliseconds. It must be longer than
          replica.fetch.wait.max.ms.
        replication.quota.window.num: How many windows are remembered to measure throttled replication.
        replication.quota.window.size.seconds: Length in seconds of one window by which throttled replication is measured.
        unclean.leader.election.enable: Whether a replica that is not in sync may lead when no other is left. On, the partition
          works again sooner, and records that it lacks are lost.
        """;
}
