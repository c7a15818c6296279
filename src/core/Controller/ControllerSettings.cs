using System.Collections.Immutable;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>What a controller takes from its properties file; fixed while it runs.</summary>
public sealed class ControllerSettings
{
    /// <param name="clusterId">The cluster, as in meta.properties.</param>
    /// <param name="resolver">This node's properties.</param>
    public ControllerSettings(int nodeId, string clusterId, ConfigResolver resolver)
    {
        NodeId = nodeId;
        ClusterId = clusterId;
        Resolver = resolver;
        ConfigValues values = resolver.BrokerValues(DynamicBrokerConfigs.None);
        DefaultPartitions = values.Get(ServerDefinitions.NumPartitions);
        DefaultReplicationFactor = DefaultReplication.SetIn(resolver);
        IsTopicDeletionEnabled = values.Get(ServerDefinitions.DeleteTopicEnable);
        SessionTimeoutMs = values.Get(ControllerDefinitions.BrokerSessionTimeoutMs);
        TokenSecret = values.Get(SecurityDefinitions.DelegationTokenSecretKey) is { Length: > 0 } key ? new TokenSecret(key) : null;
        SupportedFeatures = values.Get(ServerDefinitions.UnstableFeatureVersionsEnable)
            ? FeatureCatalog.SupportedWithUnstable
            : FeatureCatalog.Supported;
    }

    public int NodeId { get; }

    /// <summary>Incarnation id of this process; zero for a node that is only a controller.</summary>
    public Uuid IncarnationId { get; init; }

    /// <summary>Which topic names this node's directories can store; the brokers are assumed to have the same kind.</summary>
    public TopicNameRules NameRules { get; init; } = TopicNameRules.Unrestricted;

    /// <summary>Which broker properties that Kafka does not define are refused as dynamic ones, which would have no effect.</summary>
    public Func<string, bool> IsReadOnlyAtStart { get; init; } = StaticSecurity.Contains;

    public string ClusterId { get; }

    public ConfigResolver Resolver { get; }

    public int DefaultPartitions { get; }

    /// <summary>Null when it is not set, and so depends on the brokers.</summary>
    public short? DefaultReplicationFactor { get; }

    public bool IsTopicDeletionEnabled { get; }

    /// <summary>A broker that sends no heartbeat for this long is fenced.</summary>
    public int SessionTimeoutMs { get; }

    /// <summary>The secret for delegation tokens; null when they are disabled.</summary>
    public TokenSecret? TokenSecret { get; }

    public ImmutableSortedDictionary<string, FeatureRange> SupportedFeatures { get; }
}
