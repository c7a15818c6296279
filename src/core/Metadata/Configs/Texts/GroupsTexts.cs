namespace KafkaCompatBroker.Metadata.Configs.Texts;

/// <summary>What the properties of groups, transactions and client metrics do.</summary>
internal static class GroupsTexts
{
    public const string All = """
        add.partitions.to.txn.retry.backoff.max.ms: Maximum backoff before adding a partition to a transaction is retried, in
          milliseconds.
        add.partitions.to.txn.retry.backoff.ms: Initial backoff before adding a partition to a transaction is retried, in
          milliseconds.
        errors.deadletterqueue.auto.create.topics.enable: Whether dead-letter topics are created when they are needed.
        errors.deadletterqueue.copy.record.enable: Whether the whole record is copied to the dead-letter topic, rather than only its
          position.
        errors.deadletterqueue.topic.name.prefix: Prefix that the name of every dead-letter topic must have.
        errors.deadletterqueue.topic.name: Dead-letter topic for the records that this group could not process; empty for none.
        group.consumer.assignment.interval.ms: Minimum time between two assignments of a consumer group, in milliseconds. A longer
          interval saves work when many members join and leave, but keeps new members waiting.
        group.consumer.assignor.offload.enable: Whether assignments of consumer groups are computed in the background.
        group.consumer.assignors: Server-side assignors of consumer groups, separated by commas; the first is used when members have
          no preference.
        group.consumer.heartbeat.interval.ms: Heartbeat interval of consumer group members, in milliseconds. Members learn of new
          partitions from heartbeat responses.
        group.consumer.max.assignment.interval.ms: Maximum value that a group may set for consumer.assignment.interval.ms.
        group.consumer.max.heartbeat.interval.ms: Maximum value that a group may set for consumer.heartbeat.interval.ms.
        group.consumer.max.session.timeout.ms: Maximum value that a group may set for consumer.session.timeout.ms.
        group.consumer.max.size: Maximum number of members of a consumer group.
        group.consumer.migration.policy: Which conversions between group protocols are allowed: from classic to consumer when
          members use the new protocol (upgrade), the reverse (downgrade), both (bidirectional), or neither (disabled).
        group.consumer.min.assignment.interval.ms: Minimum value that a group may set for consumer.assignment.interval.ms.
        group.consumer.min.heartbeat.interval.ms: Minimum value that a group may set for consumer.heartbeat.interval.ms.
        group.consumer.min.session.timeout.ms: Minimum value that a group may set for consumer.session.timeout.ms.
        group.consumer.regex.refresh.interval.ms: How often a group's regular expressions are matched against new topics, in
          milliseconds.
        group.consumer.session.timeout.ms: A consumer group member that sends no heartbeat for this many milliseconds is removed,
          and its partitions are reassigned. A shorter timeout detects failures sooner, but may mistake a pause for a failure.
        group.coordinator.append.linger.ms: How long the group coordinator batches records before it writes them, in milliseconds.
          With -1, it adds no delay and batches only records that arrive together.
        group.coordinator.background.threads: Number of threads for the group coordinator's slow background tasks. No effect in this
          broker.
        group.coordinator.cached.buffer.max.bytes: Maximum size of a write buffer that the group coordinator keeps for reuse, in
          bytes.
        group.coordinator.rebalance.protocols: Enabled rebalance protocols, separated by commas.
        group.coordinator.threads: Number of group coordinator threads.
        group.initial.rebalance.delay.ms: How long the first rebalance of a group waits for more members, in milliseconds. With 0,
          it starts immediately, and each member that joins later causes another rebalance.
        group.max.session.timeout.ms: Maximum session timeout that a member of a classic group may request, in milliseconds.
        group.max.size: Maximum number of members of a classic group.
        group.min.session.timeout.ms: Minimum session timeout that a member of a classic group may request, in milliseconds.
        group.share.assignment.interval.ms: Minimum time between two assignments of a share group, in milliseconds.
        group.share.assignor.offload.enable: Whether assignments of share groups are computed in the background.
        group.share.assignors: Server-side assignor of share groups.
        group.share.delivery.count.limit: Maximum number of delivery attempts of a record in a share group before it is archived.
        group.share.dlq.manager.class.name: Class that writes records to dead-letter topics.
        group.share.heartbeat.interval.ms: Heartbeat interval of share group members, in milliseconds.
        group.share.initialize.retry.interval.ms: Delay before the initialization of a new share-partition's state is retried, in
          milliseconds.
        group.share.max.assignment.interval.ms: Maximum value that a group may set for share.assignment.interval.ms.
        group.share.max.delivery.count.limit: Maximum value that a group may set for share.delivery.count.limit.
        group.share.max.heartbeat.interval.ms: Maximum value that a group may set for share.heartbeat.interval.ms.
        group.share.max.partition.max.record.locks: Maximum value that a group may set for share.partition.max.record.locks.
        group.share.max.record.lock.duration.ms: Maximum value that a group may set for share.record.lock.duration.ms.
        group.share.max.session.timeout.ms: Maximum value that a group may set for share.session.timeout.ms.
        group.share.max.share.sessions: Maximum number of share sessions on a broker. Each share group member that fetches from the
          broker uses one session.
        group.share.max.size: Maximum number of members of a share group.
        group.share.min.assignment.interval.ms: Minimum value that a group may set for share.assignment.interval.ms.
        group.share.min.delivery.count.limit: Minimum value that a group may set for share.delivery.count.limit.
        group.share.min.heartbeat.interval.ms: Minimum value that a group may set for share.heartbeat.interval.ms.
        group.share.min.partition.max.record.locks: Minimum value that a group may set for share.partition.max.record.locks.
        group.share.min.record.lock.duration.ms: Minimum value that a group may set for share.record.lock.duration.ms.
        group.share.min.session.timeout.ms: Minimum value that a group may set for share.session.timeout.ms.
        group.share.partition.max.record.locks: Maximum number of records per partition that the members of a share group may have
          in flight. A low limit keeps members waiting.
        group.share.persister.class.name: Class that stores the state of share groups.
        group.share.record.lock.duration.ms: Duration of an acquisition lock, in milliseconds. A record that is not acknowledged in
          time is delivered again.
        group.share.session.timeout.ms: A share group member that sends no heartbeat for this many milliseconds is removed.
        group.streams.acceptable.recovery.lag: A streams group member may take over a task when its copy of the state lags by at
          most this many records.
        group.streams.assignment.interval.ms: Minimum time between two task assignments of a streams group, in milliseconds.
        group.streams.assignor.offload.enable: Whether task assignments of streams groups are computed in the background.
        group.streams.assignors: Task assignors that streams groups may use.
        group.streams.heartbeat.interval.ms: Heartbeat interval of streams group members, in milliseconds.
        group.streams.initial.rebalance.delay.ms: How long the first member of a streams group waits for others, in milliseconds.
        group.streams.max.assignment.interval.ms: Maximum value that a group may set for streams.assignment.interval.ms.
        group.streams.max.heartbeat.interval.ms: Maximum value that a group may set for streams.heartbeat.interval.ms.
        group.streams.max.session.timeout.ms: Maximum value that a group may set for streams.session.timeout.ms.
        group.streams.max.size: Maximum number of members of a streams group.
        group.streams.max.standby.replicas: Maximum value that a group may set for streams.num.standby.replicas.
        group.streams.max.warmup.replicas: Maximum value that a group may set for streams.num.warmup.replicas.
        group.streams.min.assignment.interval.ms: Minimum value that a group may set for streams.assignment.interval.ms.
        group.streams.min.heartbeat.interval.ms: Minimum value that a group may set for streams.heartbeat.interval.ms.
        group.streams.min.session.timeout.ms: Minimum value that a group may set for streams.session.timeout.ms.
        group.streams.min.task.offset.interval.ms: Minimum value that a group may set for streams.task.offset.interval.ms.
        group.streams.num.standby.replicas: Number of standby replicas of each task's state. A standby lets another member take over
          immediately after a failure.
        group.streams.num.warmup.replicas: Maximum number of warm-up replicas that restore state at the same time before their tasks
          move.
        group.streams.rack.aware.assignment.tags: Client tags, such as the availability zone, across whose values standby replicas
          are spread.
        group.streams.session.timeout.ms: A streams group member that sends no heartbeat for this many milliseconds is removed.
        group.streams.task.offset.interval.ms: How often members report their task offsets, in milliseconds.
        group.streams.topology.description.plugin.class: Plugin class that receives the topology descriptions of streams groups.
        interval.ms: How often clients push the metrics of this subscription, in milliseconds.
        match: Selects the clients that push metrics, as a comma-separated list of PROPERTY=EXPRESSION, such as client_id=app.*. An
          empty list matches all clients.
        metrics: Name prefixes of the metrics that clients push, separated by commas; * for all, empty for none.
        offset.metadata.max.bytes: Maximum size of the metadata in an offset commit, in bytes. A commit with larger metadata is
          rejected.
        offsets.commit.timeout.ms: An offset commit fails if it has not reached all in-sync replicas after this many milliseconds.
        offsets.load.buffer.size: Number of bytes read at a time when a newly elected coordinator loads its groups.
        offsets.retention.check.interval.ms: How often the coordinator checks for expired offsets, in milliseconds.
        offsets.retention.minutes: Committed offsets are deleted after their group has been empty for this many minutes. A consumer
          that returns later starts from the position given by auto.offset.reset.
        offsets.topic.compression.codec: Compression codec of __consumer_offsets: 0 for none, 1 for gzip, 2 for snappy, 3 for lz4 or
          4 for zstd.
        offsets.topic.num.partitions: Number of partitions of __consumer_offsets. The topic is created when the first group needs
          it, and the number should not be changed afterward.
        offsets.topic.replication.factor: Replication factor of __consumer_offsets. Groups cannot be used until that many brokers
          are available.
        offsets.topic.segment.bytes: Segment size of __consumer_offsets, in bytes. With smaller segments, a newly elected
          coordinator loads its groups faster.
        producer.id.expiration.check.interval.ms: How often the broker checks for expired producer ids, in milliseconds.
        producer.id.expiration.ms: A producer's state expires after it has written no records for this many milliseconds. Duplicates
          from a producer that returns later are not detected.
        share.auto.offset.reset: Where a share group starts in a partition that it has not read before: earliest, latest, or
          by_duration:DURATION to start that far in the past.
        share.coordinator.append.linger.ms: How long the share coordinator batches records before it writes them, in milliseconds.
          With -1, it adds no delay and batches only records that arrive together.
        share.coordinator.cached.buffer.max.bytes: Maximum size of a write buffer that the share coordinator keeps for reuse, in
          bytes.
        share.coordinator.cold.partition.snapshot.interval.ms: How often a new snapshot is written for a share-partition that does
          not change, in milliseconds.
        share.coordinator.load.buffer.size: Number of bytes read at a time when a newly elected coordinator loads the state of its
          share-partitions.
        share.coordinator.snapshot.update.records.per.snapshot: Number of update records after which a snapshot of a
          share-partition's state is written.
        share.coordinator.state.topic.compression.codec: Compression codec of __share_group_state: 0 for none, 1 for gzip, 2 for
          snappy, 3 for lz4 or 4 for zstd.
        share.coordinator.state.topic.min.isr: Minimum number of in-sync replicas for a write to __share_group_state.
        share.coordinator.state.topic.num.partitions: Number of partitions of __share_group_state. The topic is created when the
          first share group needs it, and the number should not be changed afterward.
        share.coordinator.state.topic.prune.interval.ms: How often obsolete records of __share_group_state are deleted, in
          milliseconds.
        share.coordinator.state.topic.replication.factor: Replication factor of __share_group_state. Share groups cannot be used
          until that many brokers are available.
        share.coordinator.state.topic.segment.bytes: Segment size of __share_group_state, in bytes.
        share.coordinator.threads: Number of share coordinator threads.
        share.coordinator.write.timeout.ms: A write of share state fails if it has not reached all in-sync replicas after this many
          milliseconds.
        share.fetch.purgatory.purge.interval.requests: Number of requests after which completed share fetches are purged from the
          purgatory. No effect in this broker.
        share.isolation.level: Whether a share group sees records of open transactions: read_uncommitted does, read_committed does
          not.
        share.renew.acknowledge.enable: Whether members may renew the acquisition lock of a record.
        streams.assignor.name: Task assignor of this streams group.
        transaction.abort.timed.out.transaction.cleanup.interval.ms: How often the coordinator checks for transactions that have
          timed out, in milliseconds.
        transaction.max.timeout.ms: Maximum transaction timeout that a producer may request, in milliseconds. An open transaction
          can block read_committed consumers for up to that long.
        transaction.partition.verification.enable: Whether a broker verifies that a partition is in an open transaction before it
          appends transactional records. If disabled, a late record can block consumers forever.
        transaction.remove.expired.transaction.cleanup.interval.ms: How often the coordinator checks for expired transactional ids,
          in milliseconds.
        transaction.state.log.load.buffer.size: Number of bytes read at a time when a newly elected coordinator loads its
          transactions.
        transaction.state.log.min.isr: Minimum number of in-sync replicas for a write to __transaction_state.
        transaction.state.log.num.partitions: Number of partitions of __transaction_state. The topic is created when the first
          transaction needs it, and the number should not be changed afterward.
        transaction.state.log.replication.factor: Replication factor of __transaction_state. Transactions cannot be used until that
          many brokers are available.
        transaction.state.log.segment.bytes: Segment size of __transaction_state, in bytes.
        transaction.two.phase.commit.enable: Whether producers may keep transactions open without a timeout, for two-phase commit
          with another system.
        transactional.id.expiration.ms: A transactional id expires after it has been unused for this many milliseconds.
        """;
}
