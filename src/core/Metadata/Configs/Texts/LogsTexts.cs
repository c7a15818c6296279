namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>What the properties of logs, replication and remote storage do.</summary>
internal static class LogsTexts
{
    public const string All = """
        alter.log.dirs.replication.quota.window.num: Number of sample windows for the quota on replica moves between log
          directories.
        alter.log.dirs.replication.quota.window.size.seconds: Length in seconds of one sample window for the quota on replica moves
          between log directories.
        compression.gzip.level: Level that the broker uses when it compresses with gzip: 1 to 9, or -1 for the default. Higher
          levels compress better but are slower.
        compression.lz4.level: Level that the broker uses when it compresses with lz4, from 1 to 17. Higher levels compress better
          but are slower.
        compression.type: Compression codec for records on disk. The value producer keeps the producer's codec at no extra cost; any
          other value makes the broker recompress batches that arrive with a different codec.
        compression.zstd.level: Level that the broker uses when it compresses with zstd, up to 22. Higher levels compress better but
          are slower.
        cordoned.log.dirs: Log directories in which no new replicas are placed, or * for all; existing replicas stay. Use it for
          disks that are full or about to be replaced.
        default.replication.factor: Replication factor of topics that are created without one. If the active controller does not set it,
          it is 3 once three brokers are registered, unless one of them has set a lower one, and 1 before.
        delete.records.purgatory.purge.interval.requests: Number of requests after which completed DeleteRecords requests are purged
          from the purgatory. No effect in this broker.
        errors.deadletterqueue.group.enable: Whether share groups may use this topic as a dead-letter topic.
        fetch.max.bytes: Maximum size of a fetch response in bytes, whatever the client requests. The first batch is sent even if it
          is larger.
        fetch.purgatory.purge.interval.requests: Number of requests after which completed fetches are purged from the purgatory. No
          effect in this broker.
        follower.fetch.last.tiered.offset.enable: Whether a new replica starts fetching after the last offset in remote storage.
        follower.replication.throttled.rate: Maximum rate at which this broker fetches for the replicas in
          follower.replication.throttled.replicas, in bytes per second. If it is too low, they never catch up.
        follower.replication.throttled.replicas: Replicas that are throttled on the follower side, as PARTITION:BROKER separated by
          commas, or * for all.
        internal.segment.bytes: Segment size for tests that need smaller segments than segment.bytes allows.
        leader.replication.throttled.rate: Maximum rate at which this broker sends data for the replicas in
          leader.replication.throttled.replicas, in bytes per second. If it is too low, their followers never catch up.
        leader.replication.throttled.replicas: Replicas that are throttled on the leader side, as PARTITION:BROKER separated by
          commas, or * for all.
        log.cleaner.backoff.ms: How long the cleaner sleeps when there is nothing to compact, in milliseconds.
        log.cleaner.dedupe.buffer.size: Total memory in bytes for the deduplication buffers of all cleaner threads. A larger buffer
          compacts more in one pass.
        log.cleaner.delete.retention.ms: How long a compacted topic keeps tombstones, in milliseconds. Consumers that take longer to
          read from the start may see deleted keys.
        log.cleaner.enable: Whether topics with cleanup.policy=compact are compacted. If disabled, they grow without limit.
        log.cleaner.io.buffer.load.factor: Maximum fraction of the deduplication buffer that is filled, from 0 to 1.
        log.cleaner.io.buffer.size: Total memory in bytes for the I/O buffers of all cleaner threads. No effect in this broker.
        log.cleaner.io.max.bytes.per.second: Limit on the combined read and write rate of all cleaner threads, in bytes per second.
          Lower it if compaction slows clients down.
        log.cleaner.max.compaction.lag.ms: A record becomes eligible for compaction after this many milliseconds, even if its log
          has not reached the minimum dirty ratio. The cleaner then also rolls an idle log, and compacts it in its next round.
        log.cleaner.min.cleanable.ratio: Fraction of a log that must be dirty before it is compacted, from 0 to 1. A lower ratio
          wastes less disk space, but makes compaction run more often.
        log.cleaner.min.compaction.lag.ms: Minimum age of a record before compaction can remove it, in milliseconds. It gives
          consumers time to see every value.
        log.cleaner.threads: Number of threads that compact logs. More threads can keep up with more compacted partitions, but cause
          more concurrent disk I/O.
        log.cleanup.policy: What happens to old records: delete removes them by age and size, and compact keeps the latest record
          for each key. The two policies can be combined.
        log.dir.failure.timeout.ms: A broker that cannot report a failed log directory to the controller for this many milliseconds
          shuts down, so that other brokers take over.
        log.dir: Directory for partition data, used if log.dirs is not set.
        log.dirs: Comma-separated list of directories for partition data; a new partition is placed in the directory with the fewest
          partitions. If one directory fails, the others stay in use.
        log.flush.interval.messages: Number of records after which a log is flushed to disk. The default leaves flushing to the
          operating system and relies on replication for durability.
        log.flush.interval.ms: Maximum time before records are flushed to disk, in milliseconds. Short intervals reduce throughput
          considerably.
        log.flush.offset.checkpoint.interval.ms: How often the recovery points of logs are checkpointed, in milliseconds. A longer
          interval makes recovery after a crash slower.
        log.flush.scheduler.interval.ms: How often the broker checks for logs that must be flushed, in milliseconds.
        log.flush.start.offset.checkpoint.interval.ms: How often the log start offsets are checkpointed, in milliseconds.
        log.index.interval.bytes: Number of bytes of records between two index entries. A lower value makes offset lookups faster,
          but the index larger.
        log.index.size.max.bytes: Maximum size of a segment's index, in bytes. When the index is full, the log rolls to a new
          segment.
        log.initial.task.delay.ms: Delay after startup before background log maintenance begins, in milliseconds.
        log.local.retention.bytes: With tiered storage, how many bytes of a partition are kept on local disk. Older data remains in
          remote storage.
        log.local.retention.ms: With tiered storage, how long records are kept on local disk, in milliseconds. Older records remain
          in remote storage.
        log.message.timestamp.after.max.ms: A record whose timestamp is more than this many milliseconds in the future is rejected.
        log.message.timestamp.before.max.ms: A record whose timestamp is more than this many milliseconds in the past is rejected.
        log.message.timestamp.type: Which timestamp is stored with a record: CreateTime is set by the producer, and LogAppendTime by
          the broker.
        log.preallocate: Whether a segment file is allocated at its full size when it is created. No effect in this broker.
        log.remote.copy.lag.bytes: A closed segment becomes eligible for copying to remote storage once this many bytes have been
          written after it.
        log.remote.copy.lag.ms: A closed segment becomes eligible for copying to remote storage once its newest record is this many
          milliseconds old.
        log.retention.bytes: Old segments are deleted when a partition is larger than this many bytes; -1 means no limit. The limit
          applies to each partition, not to the topic as a whole.
        log.retention.check.interval.ms: How often the broker checks for segments that can be deleted, in milliseconds.
        log.retention.hours: How long records are retained, in hours. It applies only if neither log.retention.minutes nor
          log.retention.ms is set.
        log.retention.minutes: How long records are retained, in minutes. It applies only if log.retention.ms is not set.
        log.retention.ms: Segments whose newest record is older than this many milliseconds are deleted. -1 keeps them forever.
        log.roll.hours: A log rolls to a new segment after this many hours. It applies only if log.roll.ms is not set.
        log.roll.jitter.hours: Maximum random time by which a log rolls to a new segment early, in hours. It applies only if
          log.roll.jitter.ms is not set.
        log.roll.jitter.ms: Maximum random time subtracted from log.roll.ms, in milliseconds, so that logs do not all roll at once.
        log.roll.ms: A log rolls to a new segment after this many milliseconds, even if the active segment is not full. Only closed
          segments are deleted or compacted.
        log.segment.bytes: Size at which a log rolls to a new segment, in bytes. Smaller segments can be deleted sooner, but result
          in more files.
        log.segment.delete.delay.ms: Delay before the files of a deleted segment are removed, in milliseconds, so that reads in
          progress can finish.
        max.decompressed.message.bytes: Maximum size of a batch after decompression, in bytes. It protects the broker from small
          batches that decompress to huge ones.
        max.incremental.fetch.session.cache.slots: Maximum number of incremental fetch sessions. Clients without a session use
          larger requests and responses.
        message.max.bytes: Maximum size of a record batch as it is sent, in bytes. Consumers and followers still receive a larger
          batch when it is the first of a fetch.
        min.insync.replicas: Minimum ISR size for a produce request with acks=all; with fewer in-sync replicas, the request is
          rejected. A typical value is 2 with a replication factor of 3, which tolerates the failure of one replica without losing
          records.
        num.recovery.threads.per.data.dir: Number of threads per log directory that load logs at startup and recover them after a
          crash. On fast disks, more threads shorten startup.
        num.replica.alter.log.dirs.threads: Number of threads that move replicas between log directories. No effect in this broker.
        num.replica.fetchers: Number of replica fetcher connections to each other broker; raise it if followers lag even though the
          network has spare capacity. If it is not set, a broker with eight or more processors uses several.
        producer.purgatory.purge.interval.requests: Number of requests after which completed produce requests are purged from the
          purgatory. No effect in this broker.
        remote.fetch.max.wait.ms: How long a fetch waits for remote storage, in milliseconds.
        remote.list.offsets.request.timeout.ms: How long an offset lookup by timestamp waits for remote storage, in milliseconds.
        remote.log.copy.disable: Whether to stop copying this topic's segments to remote storage. Segments that were already copied
          remain readable.
        remote.log.delete.on.disable: Whether remote segments are deleted when remote.storage.enable is set to false.
        remote.log.index.file.cache.total.size.bytes: Disk space for caching the indexes of remote segments, in bytes. No effect in
          this broker.
        remote.log.index.file.cache.ttl.ms: Indexes of remote segments that are unused for this many milliseconds are evicted. No
          effect in this broker.
        remote.log.manager.copier.thread.pool.size: Maximum number of segments that are copied to remote storage concurrently.
        remote.log.manager.copy.max.bytes.per.second: Limit on the rate of uploads to remote storage, in bytes per second.
        remote.log.manager.copy.quota.window.num: Number of sample windows for the quota on uploads to remote storage. No effect in
          this broker.
        remote.log.manager.copy.quota.window.size.seconds: Length in seconds of one sample window for the quota on uploads to remote
          storage. No effect in this broker.
        remote.log.manager.expiration.thread.pool.size: Maximum number of partitions whose remote segments are deleted concurrently.
        remote.log.manager.fetch.max.bytes.per.second: Limit on the rate of reads from remote storage, in bytes per second.
        remote.log.manager.fetch.quota.window.num: Number of sample windows for the quota on reads from remote storage. No effect in
          this broker.
        remote.log.manager.fetch.quota.window.size.seconds: Length in seconds of one sample window for the quota on reads from
          remote storage. No effect in this broker.
        remote.log.manager.follower.thread.pool.size: Number of threads with which followers track what their leaders have copied to
          remote storage. No effect in this broker.
        remote.log.manager.task.interval.ms: How often remote storage tasks run, in milliseconds.
        remote.log.manager.task.retry.backoff.max.ms: Maximum backoff after a failed remote storage task, in milliseconds. No effect
          in this broker.
        remote.log.manager.task.retry.backoff.ms: Initial backoff after a failed remote storage task, in milliseconds. No effect in
          this broker.
        remote.log.manager.task.retry.jitter: Random jitter of the backoff after a failed remote storage task, 0 to 0.5. No effect
          in this broker.
        remote.log.manager.thread.pool.size: Number of threads for remote storage tasks, unless a more specific property sets it.
        remote.log.metadata.custom.metadata.max.bytes: Maximum size of the custom metadata that a storage plugin can attach to a
          remote segment, in bytes. No effect in this broker.
        remote.log.metadata.manager.class.name: Class that tracks remote segments. Only the default is built in, and it stores their
          metadata in the topic __remote_log_metadata.
        remote.log.metadata.manager.class.path: Class path from which remote.log.metadata.manager.class.name is loaded.
        remote.log.metadata.manager.impl.prefix: Prefix of the properties that configure the topic __remote_log_metadata.
        remote.log.metadata.manager.listener.name: Listener that the remote log metadata manager uses to connect to brokers. No
          effect in this broker.
        remote.log.reader.max.pending.tasks: Maximum number of pending reads from remote storage; additional reads are rejected.
        remote.log.reader.threads: Maximum number of concurrent reads from remote storage.
        remote.log.storage.manager.class.name: Which built-in remote storage backend to use: directory, s3 or azure. The class names
          of Aiven's plugin and of Kafka's LocalTieredStorage are also accepted.
        remote.log.storage.manager.class.path: Class path from which remote.log.storage.manager.class.name is loaded.
        remote.log.storage.manager.impl.prefix: Prefix of the properties that configure the remote storage backend.
        remote.log.storage.system.enable: Whether tiered storage is enabled on this broker.
        remote.storage.enable: Whether old segments of this topic are copied to remote storage.
        replica.alter.log.dirs.io.max.bytes.per.second: Limit on the rate at which replicas are moved between log directories, in
          bytes per second.
        replica.fetch.backoff.ms: Backoff after a failed fetch from a leader, in milliseconds.
        replica.fetch.max.bytes: Maximum number of bytes that a follower requests per partition. A batch that is larger than this is
          still returned.
        replica.fetch.min.bytes: A leader responds to a follower's fetch when this many bytes are available or
          replica.fetch.wait.max.ms has elapsed.
        replica.fetch.response.max.bytes: Maximum size of a fetch response to a follower in bytes, for all partitions together.
        replica.fetch.wait.max.ms: How long a leader may wait for new records before it responds to a follower, in milliseconds. It
          must be shorter than replica.lag.time.max.ms.
        replica.high.watermark.checkpoint.interval.ms: How often high watermarks are checkpointed to disk, in milliseconds.
        replica.lag.time.max.ms: A follower that has not caught up for this many milliseconds is removed from the ISR. A shorter
          time unblocks producers sooner after a failure, but also removes replicas that are only slow.
        replica.selector.class: Class that selects the replica that a consumer reads from;
          org.apache.kafka.common.replica.RackAwareReplicaSelector picks one in the consumer's rack. If it is not set, consumers
          read from the leader.
        replica.socket.receive.buffer.bytes: Size of the socket receive buffer of each replica fetcher, in bytes.
        replica.socket.timeout.ms: How long a follower waits for a leader's response, in milliseconds. It must be longer than
          replica.fetch.wait.max.ms.
        replication.quota.window.num: Number of sample windows for replication quotas.
        replication.quota.window.size.seconds: Length in seconds of one sample window for replication quotas.
        unclean.leader.election.enable: Whether a replica outside the ISR may become leader when no in-sync replica is available. If
          enabled, the partition is available again sooner, but the records that the replica lacks are lost.
        """;
}
