using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;

namespace KafkaCompatBroker.Tiering.Tests;

/// <summary>A directory store, and the properties of brokers that use it and do their periodic work at once.</summary>
internal sealed class TestStore : IDisposable
{
    public string Path { get; } = Directory.CreateTempSubdirectory("remote-").FullName;

    public Dictionary<string, string> Properties => new()
    {
        ["remote.log.storage.system.enable"] = "true",
        ["remote.log.storage.manager.class.name"] = "org.apache.kafka.server.log.remote.storage.LocalTieredStorage",
        ["rsm.config.dir"] = Path,
        ["rlmm.config.remote.log.metadata.topic.num.partitions"] = "2",
        ["remote.log.manager.task.interval.ms"] = "50",
        ["log.initial.task.delay.ms"] = "0",
        ["log.retention.check.interval.ms"] = "50",
        ["log.retention.ms"] = "-1",
        ["log.index.interval.bytes"] = "500",
        ["replica.fetch.backoff.ms"] = "50",
        ["transaction.partition.verification.enable"] = "false",
    };

    public Dictionary<string, string> PropertiesWith(params (string Name, string Value)[] overrides)
    {
        Dictionary<string, string> properties = Properties;
        foreach ((string name, string value) in overrides) properties[name] = value;
        return properties;
    }

    public string[] Objects(string pattern = "*") =>
        System.IO.Path.Combine(Path, "kafka-tiered-storage") is var root && Directory.Exists(root)
        ? [.. Directory.GetFiles(root, pattern, SearchOption.AllDirectories).Order(StringComparer.Ordinal)] : [];

    public LocalTieredLayout Open() => new(new DirectoryStore(Path, createsRoot: false));

    public void Dispose() => Directory.Delete(Path, recursive: true);
}
