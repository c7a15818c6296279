using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Formatting;

/// <summary>
/// Chooses the quorum with which a controller formats itself. Controllers that each format as standalone become separate clusters, so
/// that is chosen only if the configuration names no other controller.
/// </summary>
public sealed class InitialQuorum(BrokerConfig config, IReadOnlyDictionary<string, string> properties)
{
    /// <summary>The voters of a new dynamic quorum as for --initial-controllers, or <see cref="Standalone"/>, or none.</summary>
    public const string Property = PropertyCatalog.InitialControllers;

    /// <summary>This controller is the only voter; others join later.</summary>
    public const string Standalone = "standalone";

    private const string None = "none";

    private string Chosen => properties.GetValueOrDefault(Property, "").Trim();

    private bool IsOnlyStaticVoter => config.QuorumVoters.Count == 1;

    /// <summary>Whether this node is to share its quorum with other controllers, which must have the same cluster id.</summary>
    public bool NeedsClusterId => config.IsController && (Chosen == None || Chosen.Contains(',', StringComparison.Ordinal));

    /// <summary>Whether the configuration names no controller but this node.</summary>
    public bool IsAlone => config.IsController && config.QuorumVoters.Count <= 1 && config.QuorumBootstrapServers.All(IsThisNode);

    /// <summary>Why <see cref="Choose"/> is null, and what to set.</summary>
    public string Refusal => IsOnlyStaticVoter
        ? $"controller.quorum.voters names only this node, which would form a cluster of its own in spite of {Property}={None}. If the "
        + "cluster has grown since, remove controller.quorum.voters."
        : $"controller.quorum.bootstrap.servers={string.Join(',', config.QuorumBootstrapServers)} names other controllers, and this node "
        + $"would form a cluster of its own. Set {Property} (KAFKA_INITIAL_CONTROLLERS) on every controller to the same list "
        + "ID@HOST:PORT:DIRECTORY_ID,... with directory ids from 'kafka-storage.sh random-uuid'; or to "
        + $"'{Standalone}' on the first controller and '{None}' on those that join it.";

    /// <summary>Null if the configuration leaves the choice open.</summary>
    public QuorumChoice? Choose() => Chosen switch
    {
        _ when !config.IsController => new(),
        None when IsOnlyStaticVoter && !config.QuorumBootstrapServers.All(IsThisNode) => null,
        "" or None when config.QuorumVoters.Count > 0 => new(),
        "" => config.QuorumBootstrapServers.All(IsThisNode) ? new(IsStandalone: true) : null,
        Standalone => new(IsStandalone: true),
        None => new(JoinsOthers: true),
        _ => new(Controllers: Chosen),
    };

    private bool IsThisNode(string server)
    {
        DnsEndPoint address = QuorumAddresses.ParseBootstrapServer(server);

        // Port 0 cannot be another controller's address; embedded nodes use it because the kernel chooses their ports.
        return address.Port == 0 || config.Listeners.Any(listener => listener.IsController
            && (listener.Port == address.Port || listener.AdvertisedPort == address.Port) && IsHostOf(listener, address.Host));
    }

    private bool IsHostOf(ListenerConfig listener, string host)
    {
        if (IsSame(host, listener.Host) || IsSame(host, listener.AdvertisedHost)) return true;
        if (listener.Host is not ("" or "0.0.0.0" or "::")) return Resolve(host).Intersect(Resolve(listener.Host)).Any();

        // The name of a pod often resolves only after the pod is ready, so names are compared first.
        return IsSame(host.Split('.')[0], Dns.GetHostName())
            || (listener.AdvertisedHost is null && config.Listeners.Any(other => IsSame(host, other.AdvertisedHost)))
            || IsThisMachine(Resolve(host));
    }

    private static bool IsSame(string host, string? other) => host.Equals(other, StringComparison.OrdinalIgnoreCase);

    public static IPAddress[] Resolve(string host)
    {
        try
        {
            return Dns.GetHostAddresses(host);
        }
        catch (Exception cause) when (cause is SocketException or ArgumentException)
        {
            return [];
        }
    }

    private static bool IsThisMachine(IPAddress[] addresses) =>
        addresses.Length > 0 && addresses.All(static address => IPAddress.IsLoopback(address) || CanBind(address));

    public static bool CanBind(IPAddress address)
    {
        try
        {
            using Socket socket = new(address.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            socket.Bind(new IPEndPoint(address, 0));
            return true;
        }
        catch (SocketException)
        {
            return false;
        }
    }
}
