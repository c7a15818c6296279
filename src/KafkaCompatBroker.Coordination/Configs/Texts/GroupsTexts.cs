namespace KafkaCompatBroker.Coordination.Configs.Texts;

/// <summary>What the properties of groups, transactions and client metrics do.</summary>
internal static class GroupsTexts
{
    public const string All = """
        add.partitions.to.txn.retry.backoff.max.ms: Longest pause before a partition is added to a transaction again, in
          milliseconds.
        add.partitions.to.txn.retry.backoff.ms: First pause before a partition is added to a transaction again, in milliseconds.
        errors.deadletterqueue.auto.create.topics.enable: Whether topics for records that nobody could process are created when
          they are needed.
        errors.deadletterqueue.copy.record.enable: Whether the whole record goes to the topic for records that nobody could
          process, not only where it is.
        errors.deadletterqueue.topic.name.prefix: What the names of such topics must begin with.
        errors.deadletterqueue.topic.name: Topic for records of this group that nobody could process; empty for none.
        group.consumer.assignment.interval.ms: Partitions of a consumer group are shared out anew at most every so many
          milliseconds. Longer spares work when many members come and go, and keeps new ones waiting.
        group.consumer.assignor.offload.enable: Whether partitions of consumer groups are shared out aside from other requests.
        group.consumer.assignors: How partitions of consumer groups may be shared out, separated by commas; the first is used
          where members have no wish.
        group.consumer.heartbeat.interval.ms: How often members of a consumer group say that they live, in milliseconds. They
          learn of new partitions by it.
        group.consumer.max.assignment.interval.ms: Largest value that a group may have for consumer.assignment.interval.ms.
        group.consumer.max.heartbeat.interval.ms: Largest value that a group may have for consumer.heartbeat.interval.ms.
        group.consumer.max.session.timeout.ms: Largest value that a group may have for consumer.session.timeout.ms.
        group.consumer.max.size: Most members of a consumer group; more are refused.
        group.consumer.migration.policy: Whether classic groups become consumer groups when members speak the new protocol
          (upgrade), the other way round (downgrade), both, or neither (disabled).
        group.consumer.min.assignment.interval.ms: Smallest value that a group may have for consumer.assignment.interval.ms.
        group.consumer.min.heartbeat.interval.ms: Smallest value that a group may have for consumer.heartbeat.interval.ms.
        group.consumer.min.session.timeout.ms: Smallest value that a group may have for consumer.session.timeout.ms.
        group.consumer.regex.refresh.interval.ms: How often it is looked for new topics that match the expressions of a group, in
          milliseconds.
        group.consumer.session.timeout.ms: A member of a consumer group that is not heard of for so many milliseconds is taken for
          dead, and others get its partitions. Shorter notices sooner, and takes pauses for deaths.
        group.coordinator.append.linger.ms: How long changes of groups are gathered before they are written, in milliseconds. -1
          gathers what comes together and waits for nothing.
        group.coordinator.background.threads: Threads for work of groups that may take longer. No effect in this broker.
        group.coordinator.cached.buffer.max.bytes: Largest buffer in bytes that is kept for the next write.
        group.coordinator.rebalance.protocols: Kinds of groups that are served, separated by commas.
        group.coordinator.threads: Threads that serve groups.
        group.initial.rebalance.delay.ms: How long the first member of a group waits for others, in milliseconds. 0 starts at
          once, and again with each member that comes.
        group.max.session.timeout.ms: Longest session that a member of a classic group may ask for, in milliseconds.
        group.max.size: Most members of a classic group; more are refused.
        group.min.session.timeout.ms: Shortest session that a member of a classic group may ask for, in milliseconds.
        group.share.assignment.interval.ms: Partitions of a share group are shared out anew at most every so many milliseconds.
        group.share.assignor.offload.enable: Whether partitions of share groups are shared out aside from other requests.
        group.share.assignors: How partitions of share groups are shared out.
        group.share.delivery.count.limit: How often a record is given to members of a share group before it is given up.
        group.share.dlq.manager.class.name: Class that writes records that nobody could process.
        group.share.heartbeat.interval.ms: How often members of a share group say that they live, in milliseconds.
        group.share.initialize.retry.interval.ms: How long it takes until the state of a new partition of a share group is asked
          for again, in milliseconds.
        group.share.max.assignment.interval.ms: Largest value that a group may have for share.assignment.interval.ms.
        group.share.max.delivery.count.limit: Largest value that a group may have for share.delivery.count.limit.
        group.share.max.heartbeat.interval.ms: Largest value that a group may have for share.heartbeat.interval.ms.
        group.share.max.partition.max.record.locks: Largest value that a group may have for share.partition.max.record.locks.
        group.share.max.record.lock.duration.ms: Largest value that a group may have for share.record.lock.duration.ms.
        group.share.max.session.timeout.ms: Largest value that a group may have for share.session.timeout.ms.
        group.share.max.share.sessions: Most members of share groups that fetch from one broker.
        group.share.max.size: Most members of a share group; more are refused.
        group.share.min.assignment.interval.ms: Smallest value that a group may have for share.assignment.interval.ms.
        group.share.min.delivery.count.limit: Smallest value that a group may have for share.delivery.count.limit.
        group.share.min.heartbeat.interval.ms: Smallest value that a group may have for share.heartbeat.interval.ms.
        group.share.min.partition.max.record.locks: Smallest value that a group may have for share.partition.max.record.locks.
        group.share.min.record.lock.duration.ms: Smallest value that a group may have for share.record.lock.duration.ms.
        group.share.min.session.timeout.ms: Smallest value that a group may have for share.session.timeout.ms.
        group.share.partition.max.record.locks: Records of a partition that members of a share group may be processing at once.
          Too few keep members waiting.
        group.share.persister.class.name: Class that keeps the state of share groups.
        group.share.record.lock.duration.ms: A record that a member has not acknowledged after so many milliseconds is given to
          another.
        group.share.session.timeout.ms: A member of a share group that is not heard of for so many milliseconds is taken for dead.
        group.streams.acceptable.recovery.lag: A member of a streams group may take over a task when its copy of the state lags by
          at most so many records.
        group.streams.assignment.interval.ms: Tasks of a streams group are shared out anew at most every so many milliseconds.
        group.streams.assignor.offload.enable: Whether tasks of streams groups are shared out aside from other requests.
        group.streams.assignors: How tasks of streams groups may be shared out.
        group.streams.heartbeat.interval.ms: How often members of a streams group say that they live, in milliseconds.
        group.streams.initial.rebalance.delay.ms: How long the first member of a streams group waits for others, in milliseconds.
        group.streams.max.assignment.interval.ms: Largest value that a group may have for streams.assignment.interval.ms.
        group.streams.max.heartbeat.interval.ms: Largest value that a group may have for streams.heartbeat.interval.ms.
        group.streams.max.session.timeout.ms: Largest value that a group may have for streams.session.timeout.ms.
        group.streams.max.size: Most members of a streams group; more are refused.
        group.streams.max.standby.replicas: Largest value that a group may have for streams.num.standby.replicas.
        group.streams.max.warmup.replicas: Largest value that a group may have for streams.num.warmup.replicas.
        group.streams.min.assignment.interval.ms: Smallest value that a group may have for streams.assignment.interval.ms.
        group.streams.min.heartbeat.interval.ms: Smallest value that a group may have for streams.heartbeat.interval.ms.
        group.streams.min.session.timeout.ms: Smallest value that a group may have for streams.session.timeout.ms.
        group.streams.min.task.offset.interval.ms: Smallest value that a group may have for streams.task.offset.interval.ms.
        group.streams.num.standby.replicas: Further copies of the state of each task. With one, another member goes on at once
          when the first fails.
        group.streams.num.warmup.replicas: Copies of state that may be built at once before their tasks move.
        group.streams.rack.aware.assignment.tags: Tags of members by which copies of state are kept apart, such as their zone.
        group.streams.session.timeout.ms: A member of a streams group that is not heard of for so many milliseconds is taken for
          dead.
        group.streams.task.offset.interval.ms: How often members say how far their copies of state are, in milliseconds.
        group.streams.topology.description.plugin.class: Class that gets descriptions of topologies.
        interval.ms: How often clients push the metrics of this subscription, in milliseconds.
        match: Which clients push metrics, as PROPERTY=EXPRESSION separated by commas, such as client_id=app.*; empty for all.
        metrics: Beginnings of the names of metrics that clients push, separated by commas; * for all, empty for none.
        offset.metadata.max.bytes: Longest note that a client may commit with an offset, in bytes. A commit with a longer one is
          refused.
        offsets.commit.timeout.ms: A commit of offsets that not all in-sync replicas have after so many milliseconds fails.
        offsets.load.buffer.size: Bytes that are read at a time when groups are loaded after an election.
        offsets.retention.check.interval.ms: How often it is looked for offsets that are too old, in milliseconds.
        offsets.retention.minutes: Offsets of a group without members are deleted after so many minutes. A consumer that stays
          away longer starts where auto.offset.reset says.
        offsets.topic.compression.codec: How __consumer_offsets is compressed: 0 not at all, 1 gzip, 2 snappy, 3 lz4, 4 zstd.
        offsets.topic.num.partitions: Partitions of __consumer_offsets. They are made with the first group and should not change
          later.
        offsets.topic.replication.factor: Replicas of __consumer_offsets. No group works before so many brokers are there.
        offsets.topic.segment.bytes: Size of a segment of __consumer_offsets in bytes. Small ones load faster after an election.
        producer.id.expiration.check.interval.ms: How often it is looked for producers that are not heard of any more, in
          milliseconds.
        producer.id.expiration.ms: What is known of a producer is forgotten after so many milliseconds without a record. Repeated
          records of one that comes back later are not noticed.
        share.auto.offset.reset: Where a share group begins in a partition that is new to it: earliest, latest, or
          by_duration:LENGTH back in time.
        share.coordinator.append.linger.ms: How long changes of shared partitions are gathered before they are written, in
          milliseconds. -1 gathers what comes together and waits for nothing.
        share.coordinator.cached.buffer.max.bytes: Largest buffer in bytes that is kept for the next write.
        share.coordinator.cold.partition.snapshot.interval.ms: The state of a shared partition that does not change is written
          again every so many milliseconds.
        share.coordinator.load.buffer.size: Bytes that are read at a time when the state of shared partitions is loaded after an
          election.
        share.coordinator.snapshot.update.records.per.snapshot: After so many changes the whole state of a shared partition is
          written.
        share.coordinator.state.topic.compression.codec: How __share_group_state is compressed: 0 not at all, 1 gzip, 2 snappy, 3
          lz4, 4 zstd.
        share.coordinator.state.topic.min.isr: Replicas of __share_group_state that must be in sync for a write.
        share.coordinator.state.topic.num.partitions: Partitions of __share_group_state. They are made with the first share group
          and should not change later.
        share.coordinator.state.topic.prune.interval.ms: How often state that nobody needs any more is deleted, in milliseconds.
        share.coordinator.state.topic.replication.factor: Replicas of __share_group_state. No share group works before so many
          brokers are there.
        share.coordinator.state.topic.segment.bytes: Size of a segment of __share_group_state in bytes.
        share.coordinator.threads: Threads that keep the state of share groups.
        share.coordinator.write.timeout.ms: A change that not all in-sync replicas have after so many milliseconds fails.
        share.fetch.purgatory.purge.interval.requests: After so many requests, fetches of share groups that are done are forgotten.
          No effect in this broker.
        share.isolation.level: Whether a share group sees records of open transactions: read_uncommitted does, read_committed does
          not.
        share.renew.acknowledge.enable: Whether members may ask for more time to process a record.
        streams.assignor.name: How the tasks of this streams group are shared out.
        transaction.abort.timed.out.transaction.cleanup.interval.ms: How often it is looked for transactions that took too long,
          in milliseconds.
        transaction.max.timeout.ms: Longest time that a producer may ask for its transactions, in milliseconds. Consumers that
          read only what is committed wait as long for one that hangs.
        transaction.partition.verification.enable: Whether a broker asks first whether a transaction is open before it takes
          records of it. Off, a late record can hold up consumers for ever.
        transaction.remove.expired.transaction.cleanup.interval.ms: How often it is looked for transactional ids that nobody uses
          any more, in milliseconds.
        transaction.state.log.load.buffer.size: Bytes that are read at a time when transactions are loaded after an election.
        transaction.state.log.min.isr: Replicas of __transaction_state that must be in sync for a write.
        transaction.state.log.num.partitions: Partitions of __transaction_state. They are made with the first transaction and
          should not change later.
        transaction.state.log.replication.factor: Replicas of __transaction_state. No transaction works before so many brokers are
          there.
        transaction.state.log.segment.bytes: Size of a segment of __transaction_state in bytes.
        transaction.two.phase.commit.enable: Whether producers may keep transactions open without limit, for a commit in two
          phases with another system.
        transactional.id.expiration.ms: A transactional id that nobody used for so many milliseconds is forgotten.
        """;
}
