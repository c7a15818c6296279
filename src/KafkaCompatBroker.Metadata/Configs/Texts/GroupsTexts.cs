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
        errors.deadletterqueue.topic.name.prefix: Required prefix of the names of dead-letter topics.
        errors.deadletterqueue.topic.name: Dead-letter topic for the records that this group could not process; empty for none.
        group.consumer.assignment.interval.ms: Minimum time between two assignments of a consumer group, in milliseconds. A longer
          interval saves work when many members join and leave, but keeps new members waiting.
        group.consumer.assignor.offload.enable: Whether assignments of consumer groups are computed in the background.
        group.consumer.assignors: Server-side assignors of consumer groups, separated by commas; the first is used when members have
          no preference.
        group.consumer.heartbeat.interval.ms: Heartbeat interval of consumer group members, in milliseconds. Members learn of new
          partitions from heartbeat responses.
        group.consumer.max.assignment.interval.ms: Maximum that a group may set for consumer.assignment.interval.ms.
        group.consumer.max.heartbeat.interval.ms: Maximum that a group may set for consumer.heartbeat.interval.ms.
        group.consumer.max.session.timeout.ms: Maximum that a group may set for consumer.session.timeout.ms.
        group.consumer.max.size: Maximum number of members of a consumer group.
        group.consumer.migration.policy: Whether classic groups become consumer groups when members speak the new protocol
          (upgrade), the other way round (downgrade), both, or neither (disabled).
        group.consumer.min.assignment.interval.ms: Minimum that a group may set for consumer.assignment.interval.ms.
        group.consumer.min.heartbeat.interval.ms: Minimum that a group may set for consumer.heartbeat.interval.ms.
        group.consumer.min.session.timeout.ms: Minimum that a group may set for consumer.session.timeout.ms.
        group.consumer.regex.refresh.interval.ms: How often a group's regular expressions are matched against new topics, in
          milliseconds.
        group.consumer.session.timeout.ms: A consumer group member that sends no heartbeat for this many milliseconds is removed,
          and its partitions are reassigned. A shorter timeout detects failures sooner, but may mistake a pause for a failure.
        group.coordinator.append.linger.ms: How long the group coordinator batches records before it writes them, in milliseconds.
          -1 batches only what arrives together and adds no delay.
        group.coordinator.background.threads: Threads for slow background work of the group coordinator. No effect in this broker.
        group.coordinator.cached.buffer.max.bytes: Largest buffer in bytes that is kept for the next write.
        group.coordinator.rebalance.protocols: Enabled rebalance protocols, separated by commas.
        group.coordinator.threads: Threads that serve groups.
        group.initial.rebalance.delay.ms: How long the first rebalance of a group waits for more members, in milliseconds. With 0 it
          starts at once, and each further member causes another rebalance.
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
        group.share.max.assignment.interval.ms: Maximum that a group may set for share.assignment.interval.ms.
        group.share.max.delivery.count.limit: Maximum that a group may set for share.delivery.count.limit.
        group.share.max.heartbeat.interval.ms: Maximum that a group may set for share.heartbeat.interval.ms.
        group.share.max.partition.max.record.locks: Maximum that a group may set for share.partition.max.record.locks.
        group.share.max.record.lock.duration.ms: Maximum that a group may set for share.record.lock.duration.ms.
        group.share.max.session.timeout.ms: Maximum that a group may set for share.session.timeout.ms.
        group.share.max.share.sessions: Maximum number of share sessions, that is of share group members fetching from one broker.
        group.share.max.size: Maximum number of members of a share group.
        group.share.min.assignment.interval.ms: Minimum that a group may set for share.assignment.interval.ms.
        group.share.min.delivery.count.limit: Minimum that a group may set for share.delivery.count.limit.
        group.share.min.heartbeat.interval.ms: Minimum that a group may set for share.heartbeat.interval.ms.
        group.share.min.partition.max.record.locks: Minimum that a group may set for share.partition.max.record.locks.
        group.share.min.record.lock.duration.ms: Minimum that a group may set for share.record.lock.duration.ms.
        group.share.min.session.timeout.ms: Minimum that a group may set for share.session.timeout.ms.
        group.share.partition.max.record.locks: Maximum number of records per partition that the members of a share group may have
          in flight. A low limit keeps members waiting.
        group.share.persister.class.name: Class that keeps the state of share groups.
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
        group.streams.max.assignment.interval.ms: Maximum that a group may set for streams.assignment.interval.ms.
        group.streams.max.heartbeat.interval.ms: Maximum that a group may set for streams.heartbeat.interval.ms.
        group.streams.max.session.timeout.ms: Maximum that a group may set for streams.session.timeout.ms.
        group.streams.max.size: Maximum number of members of a streams group.
        group.streams.max.standby.replicas: Maximum that a group may set for streams.num.standby.replicas.
        group.streams.max.warmup.replicas: Maximum that a group may set for streams.num.warmup.replicas.
        group.streams.min.assignment.interval.ms: Minimum that a group may set for streams.assignment.interval.ms.
        group.streams.min.heartbeat.interval.ms: Minimum that a group may set for streams.heartbeat.interval.ms.
        group.streams.min.session.timeout.ms: Minimum that a group may set for streams.session.timeout.ms.
        group.streams.min.task.offset.interval.ms: Minimum that a group may set for streams.task.offset.interval.ms.
        group.streams.num.standby.replicas: Number of standby replicas of each task's state. With a standby, another member takes
          over at once after a failure.
        group.streams.num.warmup.replicas: Maximum number of warm-up replicas that restore state at the same time before their tasks
          move.
        group.streams.rack.aware.assignment.tags: Client tags, such as the zone, by which standby replicas are kept apart.
        group.streams.session.timeout.ms: A streams group member that sends no heartbeat for this many milliseconds is removed.
        group.streams.task.offset.interval.ms: How often members report their task offsets, in milliseconds.
        group.streams.topology.description.plugin.class: Class that gets descriptions of topologies.
        interval.ms: How often clients push the metrics of this subscription, in milliseconds.
        match: Which clients push metrics, as PROPERTY=EXPRESSION separated by commas, such as client_id=app.*; empty for all.
        metrics: Name prefixes of the metrics that clients push, separated by commas; * for all, empty for none.
        offset.metadata.max.bytes: Maximum size of the metadata of an offset commit, in bytes. A commit with more is rejected.
        offsets.commit.timeout.ms: An offset commit fails if it has not reached all in-sync replicas after this many milliseconds.
        offsets.load.buffer.size: Bytes that are read at a time when groups are loaded after an election.
        offsets.retention.check.interval.ms: How often the coordinator checks for expired offsets, in milliseconds.
        offsets.retention.minutes: Offsets of a group without members are deleted after this many minutes. A consumer that stays
          away longer starts where auto.offset.reset says.
        offsets.topic.compression.codec: How __consumer_offsets is compressed: 0 not at all, 1 gzip, 2 snappy, 3 lz4, 4 zstd.
        offsets.topic.num.partitions: Partitions of __consumer_offsets. They are made with the first group and should not change
          later.
        offsets.topic.replication.factor: Replication factor of __consumer_offsets. No group works until that many brokers are
          available.
        offsets.topic.segment.bytes: Size of a segment of __consumer_offsets in bytes. Small ones load faster after an election.
        producer.id.expiration.check.interval.ms: How often the broker checks for expired producer ids, in milliseconds.
        producer.id.expiration.ms: A producer's state expires after this many milliseconds without a record. Duplicates from a
          producer that returns later are not detected.
        share.auto.offset.reset: Where a share group begins in a partition that is new to it: earliest, latest, or
          by_duration:LENGTH back in time.
        share.coordinator.append.linger.ms: How long the share coordinator batches records before it writes them, in milliseconds.
          -1 batches only what arrives together and adds no delay.
        share.coordinator.cached.buffer.max.bytes: Largest buffer in bytes that is kept for the next write.
        share.coordinator.cold.partition.snapshot.interval.ms: How often a new snapshot is written for a share-partition that does
          not change, in milliseconds.
        share.coordinator.load.buffer.size: Bytes that are read at a time when the state of shared partitions is loaded after an
          election.
        share.coordinator.snapshot.update.records.per.snapshot: Number of update records after which a snapshot of a
          share-partition's state is written.
        share.coordinator.state.topic.compression.codec: How __share_group_state is compressed: 0 not at all, 1 gzip, 2 snappy, 3
          lz4, 4 zstd.
        share.coordinator.state.topic.min.isr: Replicas of __share_group_state that must be in sync for a write.
        share.coordinator.state.topic.num.partitions: Partitions of __share_group_state. They are made with the first share group
          and should not change later.
        share.coordinator.state.topic.prune.interval.ms: How often obsolete records of __share_group_state are deleted, in
          milliseconds.
        share.coordinator.state.topic.replication.factor: Replication factor of __share_group_state. No share group works until that
          many brokers are available.
        share.coordinator.state.topic.segment.bytes: Size of a segment of __share_group_state in bytes.
        share.coordinator.threads: Threads that keep the state of share groups.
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
        transaction.max.timeout.ms: Maximum transaction timeout that a producer may request, in milliseconds. A hanging transaction
          blocks read_committed consumers for that long.
        transaction.partition.verification.enable: Whether a broker verifies that a partition is in an open transaction before it
          appends transactional records. If disabled, a late record can block consumers forever.
        transaction.remove.expired.transaction.cleanup.interval.ms: How often the coordinator checks for expired transactional ids,
          in milliseconds.
        transaction.state.log.load.buffer.size: Bytes that are read at a time when transactions are loaded after an election.
        transaction.state.log.min.isr: Replicas of __transaction_state that must be in sync for a write.
        transaction.state.log.num.partitions: Partitions of __transaction_state. They are made with the first transaction and
          should not change later.
        transaction.state.log.replication.factor: Replication factor of __transaction_state. No transaction works until that many
          brokers are available.
        transaction.state.log.segment.bytes: Size of a segment of __transaction_state in bytes.
        transaction.two.phase.commit.enable: Whether producers may keep transactions open without a timeout, for two-phase commit
          with another system.
        transactional.id.expiration.ms: A transactional id expires after it has been unused for this many milliseconds.
        """;
}
