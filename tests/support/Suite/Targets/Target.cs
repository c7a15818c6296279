using System.Security.Cryptography;
using KafkaCompatBroker.Client;

namespace KafkaCompatBroker.Suite.Targets;

/// <summary>A running cluster under test.</summary>
internal sealed class Target
{
    public const string NeedsFolder = "needs a broker that the suite has started from a folder";

    private readonly Dictionary<ApiKey, ApiVersionRange> _offered = [];
    private int _names;

    /// <summary>Connects, and reads which API versions the cluster offers.</summary>
    public Target(string name, Endpoint client, SuiteOptions options, FolderBroker? own = null)
    {
        (Name, Client, Own, Timeout) = (name, client, own, options.Timeout);
        // The random part keeps the clean-up away from everything that this run has not created.
        Prefix = $"{options.Prefix}{RandomNumberGenerator.GetHexString(8, lowercase: true)}-";
        if (own is not null)
        {
            using ServerConnection controller = Connect(own.Controller);
            ReadVersions(controller);
        }

        using ServerConnection broker = Connect(client);
        ReadVersions(broker);
        Features = broker.Served.FinalizedFeatures.ToDictionary(feature => feature.Name, feature => feature.MaxVersionLevel);
    }

    public string Name { get; }

    public Endpoint Client { get; }

    /// <summary>The broker, if the suite has started it and may do anything to it; null for somebody's cluster.</summary>
    public FolderBroker? Own { get; }

    /// <summary>How long a check waits for one response or one condition.</summary>
    public TimeSpan Timeout { get; }

    /// <summary>The beginning of the name of every topic, group and transactional id of this run.</summary>
    public string Prefix { get; }

    public IReadOnlyDictionary<ApiKey, ApiVersionRange> Offered => _offered;

    /// <summary>The finalized feature levels.</summary>
    public IReadOnlyDictionary<string, short> Features { get; }

    /// <summary>The versions of an API that may be sent. Brokers serve telemetry without advertising it until it has a receiver.</summary>
    public ApiVersionRange? Served(ApiKey api) => _offered.TryGetValue(api, out ApiVersionRange range) ? range
        : Own is not null && api is ApiKey.GetTelemetrySubscriptions or ApiKey.PushTelemetry ? ApiVersionRange.Stable(api) : null;

    public string NewName() => $"{Prefix}{Interlocked.Increment(ref _names)}";

    public ClientSettings Settings(IConnectionSecurity security) =>
        new([]) { ClientId = Prefix + "client", RequestTimeoutMs = (int)Timeout.TotalMilliseconds, Security = security };

    /// <summary>Connects to the first of the addresses that can be reached.</summary>
    public ServerConnection Connect(Endpoint endpoint, IConnectionSecurity? security = null)
    {
        for (int index = 0; ; index++)
        {
            try
            {
                return ServerConnection.Open(endpoint.Servers[index], Settings(security ?? endpoint));
            }
            catch (IOException) when (index + 1 < endpoint.Servers.Count)
            {
                // Try the next address.
            }
        }
    }

    private void ReadVersions(ServerConnection connection)
    {
        // This broker advertises its own APIs only to its own client, which the suite uses.
        foreach (var api in connection.Served.ApiKeys.Where(api => !ApiTable.IsOwn((ApiKey)api.ApiKey)))
        {
            _offered[(ApiKey)api.ApiKey] = new(api.MinVersion, api.MaxVersion);
        }
    }
}
