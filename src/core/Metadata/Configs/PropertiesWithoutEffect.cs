namespace KafkaCompatBroker.Metadata.Configs;

/// <summary>Kafka's properties that are validated and described but change nothing. A test compares them with the source.</summary>
public static class PropertiesWithoutEffect
{
    /// <summary>Properties of a node.</summary>
    public static IReadOnlyList<string> Broker { get; } =
    [
        "add.partitions.to.txn.retry.backoff.max.ms", "add.partitions.to.txn.retry.backoff.ms", "background.threads",
        "controller.performance.always.log.threshold.ms", "controller.performance.sample.period.ms",
        "controller.quorum.append.linger.ms", "controller.socket.timeout.ms", "delete.records.purgatory.purge.interval.requests",
        "fetch.purgatory.purge.interval.requests", "group.consumer.assignor.offload.enable", "group.coordinator.background.threads",
        "group.share.assignor.offload.enable", "group.share.assignors", "group.streams.assignor.offload.enable",
        "group.streams.assignors", "group.streams.max.warmup.replicas", "group.streams.num.warmup.replicas",
        "internal.metadata.delete.delay.millis", "internal.metadata.max.batch.size.in.bytes", "kafka.metrics.polling.interval.secs",
        "kafka.metrics.reporters", "log.cleaner.io.buffer.size", "log.preallocate", "metric.reporters", "metrics.num.samples",
        "metrics.recording.level", "metrics.sample.window.ms", "num.io.threads", "num.network.threads",
        "num.replica.alter.log.dirs.threads", "producer.purgatory.purge.interval.requests", "queued.max.requests",
        "remote.log.index.file.cache.total.size.bytes", "remote.log.index.file.cache.ttl.ms",
        "remote.log.manager.copy.quota.window.num", "remote.log.manager.copy.quota.window.size.seconds",
        "remote.log.manager.fetch.quota.window.num", "remote.log.manager.fetch.quota.window.size.seconds",
        "remote.log.manager.follower.thread.pool.size", "remote.log.manager.task.retry.backoff.max.ms",
        "remote.log.manager.task.retry.backoff.ms", "remote.log.manager.task.retry.jitter", "remote.log.manager.thread.pool.size",
        "remote.log.metadata.custom.metadata.max.bytes", "remote.log.metadata.manager.class.path",
        "remote.log.metadata.manager.listener.name", "remote.log.storage.manager.class.path", "server.max.startup.time.ms",
        "share.fetch.purgatory.purge.interval.requests",
        "ssl.keymanager.algorithm", "ssl.keystore.type", "ssl.protocol", "ssl.provider", "ssl.secure.random.implementation",
        "ssl.trustmanager.algorithm", "ssl.truststore.type",
    ];

    /// <summary>Properties of a topic.</summary>
    public static IReadOnlyList<string> Topic { get; } = ["preallocate"];

    /// <summary>Properties of a group.</summary>
    public static IReadOnlyList<string> Group { get; } =
    [
        "consumer.assignor.offload.enable", "share.assignor.offload.enable", "streams.assignor.name",
        "streams.assignor.offload.enable", "streams.num.warmup.replicas",
    ];

    /// <summary>Whether a property of a node is one of them, with or without the prefix of a listener.</summary>
    public static bool HasBroker(string name) =>
        Broker.Contains(name) || (ConfigResolver.DefinitionOf(name).Synonyms is [var plain] && Broker.Contains(plain));
}
