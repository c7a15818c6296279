using static KafkaCompatBroker.Metadata.Configs.ConfigImportance;
using static KafkaCompatBroker.Metadata.Configs.ConfigUpdateMode;
using static KafkaCompatBroker.Metadata.Configs.ConfigValidators;

namespace KafkaCompatBroker.Metadata.Configs.Definitions;

/// <summary>Listeners, sockets, connections and requests.</summary>
public static class NetworkDefinitions
{
    public static readonly ConfigDefinition<IReadOnlyList<string>> AdvertisedListeners =
        new("advertised.listeners", null, High, ReadOnly, ListenerList) { Scope = PropertyScope.Identity, IsOfOneNode = true };
    public static readonly ConfigDefinition<long> ConnectionsMaxIdleMs = new("connections.max.idle.ms", "600000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<IReadOnlyList<string>> EarlyStartListeners =
        new("early.start.listeners", null, High, ReadOnly, AnyList);
    public static readonly ConfigDefinition<string?> InterBrokerListenerName =
        new("inter.broker.listener.name", null, Medium, ReadOnly, null);
    public static readonly ConfigDefinition<string?> ListenerSecurityProtocolMap =
        new("listener.security.protocol.map", "SASL_SSL:SASL_SSL,PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT", Low, PerBroker,
            ProtocolsOfListeners);
    public static readonly ConfigDefinition<IReadOnlyList<string>> Listeners =
        new("listeners", "PLAINTEXT://:9092", High, PerBroker, ListenerList) { Scope = PropertyScope.Identity, IsOfOneNode = true };
    public static readonly ConfigDefinition<int> MaxConnectionCreationRate =
        new("max.connection.creation.rate", "2147483647", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<int> MaxConnections = new("max.connections", "2147483647", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<int> MaxConnectionsPerIp =
        new("max.connections.per.ip", "2147483647", Medium, ClusterWide, AtLeast(0));
    public static readonly ConfigDefinition<string?> MaxConnectionsPerIpOverrides =
        new("max.connections.per.ip.overrides", "", Medium, ClusterWide, ConnectionOverrides.Validator);
    public static readonly ConfigDefinition<int> MaxRequestPartitionSizeLimit =
        new("max.request.partition.size.limit", "2000", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<long> QueuedMaxRequestBytes = new("queued.max.request.bytes", "-1", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> RequestTimeoutMs = new("request.timeout.ms", "30000", High, ReadOnly, null);
    public static readonly ConfigDefinition<long> SocketConnectionSetupTimeoutMaxMs =
        new("socket.connection.setup.timeout.max.ms", "30000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<long> SocketConnectionSetupTimeoutMs =
        new("socket.connection.setup.timeout.ms", "10000", Medium, ReadOnly, null);
    public static readonly ConfigDefinition<int> SocketListenBacklogSize =
        new("socket.listen.backlog.size", "50", Medium, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> SocketReceiveBufferBytes =
        new("socket.receive.buffer.bytes", "102400", High, ReadOnly, null);
    public static readonly ConfigDefinition<int> SocketRequestMaxBytes =
        new("socket.request.max.bytes", "104857600", High, ReadOnly, AtLeast(1));
    public static readonly ConfigDefinition<int> SocketSendBufferBytes = new("socket.send.buffer.bytes", "102400", High, ReadOnly, null);

    internal static readonly ConfigDefinition[] All =
    [
        AdvertisedListeners, ConnectionsMaxIdleMs, EarlyStartListeners, InterBrokerListenerName, ListenerSecurityProtocolMap, Listeners,
        MaxConnectionCreationRate, MaxConnections, MaxConnectionsPerIp, MaxConnectionsPerIpOverrides, MaxRequestPartitionSizeLimit,
        QueuedMaxRequestBytes, RequestTimeoutMs, SocketListenBacklogSize, SocketReceiveBufferBytes, SocketRequestMaxBytes,
        SocketSendBufferBytes, SocketConnectionSetupTimeoutMaxMs, SocketConnectionSetupTimeoutMs,
        new("num.io.threads", ConfigType.Int, "8", High, ClusterWide, AtLeast(1)),
        new("num.network.threads", ConfigType.Int, "3", High, ClusterWide, AtLeast(1)),
        new("queued.max.requests", ConfigType.Int, "500", High, ReadOnly, AtLeast(1)),
    ];
}
