using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Node;
using KafkaCompatBroker.Tools.Formatting;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker;

/// <summary>One node in this process with its directory. What runs is <see cref="Server"/>, a new one for every run.</summary>
internal sealed class LocalNode : IAsyncDisposable
{
    private const string Listeners = "listeners";

    private readonly Dictionary<string, string> _properties;
    private readonly ILoggerFactory _loggers;
    private readonly bool _isTemporary;
    private int _isDisposed;

    /// <param name="properties">What differs from a node that is a cluster; {directory} in a value is its directory.</param>
    /// <param name="loggers">Where it logs to.</param>
    /// <param name="dataDirectory">Where data stays; null for a temporary directory that is removed with the node.</param>
    public LocalNode(IReadOnlyDictionary<string, string> properties, ILoggerFactory loggers, string? dataDirectory = null)
    {
        _loggers = loggers;
        _isTemporary = dataDirectory is null;
        Directory = dataDirectory ?? System.IO.Directory.CreateTempSubdirectory("broker-").FullName;
        _properties = new Dictionary<string, string>(StringComparer.Ordinal)
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = "1",
            [Listeners] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.bootstrap.servers"] = "127.0.0.1:0",
            ["log.dirs"] = dataDirectory ?? Path.Combine(Directory, "data"),
        };
        foreach ((string key, string value) in properties)
            _properties[key] = value.Replace("{directory}", Directory, StringComparison.Ordinal);
    }

    public string Directory { get; }

    /// <summary>The newest run; null before the first.</summary>
    public BrokerServer? Server { get; private set; }

    /// <summary>Formats those of its directories that are not yet.</summary>
    /// <param name="clusterId">The cluster that it belongs to; null for one of its own.</param>
    /// <param name="quorumOptions">Options of format about the quorum; null for what the node's roles ask for.</param>
    public void Format(string? clusterId = null, string[]? quorumOptions = null)
    {
        DataDirectories directories = new(BrokerConfig.From(_properties), _properties);
        if (directories.Unformatted.Count > 0) directories.Format(clusterId, TimeProvider.System, quorumOptions);
    }

    /// <summary>Starts the node on what is in its directory.</summary>
    public async Task RunAsync(NodeFaults? faults = null, CancellationToken token = default)
    {
        BrokerConfig config = BrokerConfig.From(_properties);
        Server = await BrokerServer.StartAsync(faults?.AddTo(config) ?? config, _loggers, token: token).ConfigureAwait(false);
    }

    /// <summary>Makes the ports that the node got by chance those of its further runs: clients look for it where it was.</summary>
    public void KeepPorts() => _properties[Listeners] = string.Join(
        ',', BrokerConfig.From(_properties).Listeners.Select(
            listener => $"{listener.Name}://{Bracketed(listener.Host)}:{Server!.Endpoints[listener.Name].Port}"));

    /// <summary>What clients are told of a listener, as HOST:PORT; of the first for clients when no name is given.</summary>
    public string AddressOf(string? listenerName = null)
    {
        ListenerConfig listener = BrokerConfig.From(_properties).Listeners.FirstOrDefault(one => listenerName is null
            ? !one.IsController && one.IsAdvertised
            : one.Name.Equals(listenerName, StringComparison.OrdinalIgnoreCase))
            ?? throw new ArgumentException($"There is no listener {listenerName}.", nameof(listenerName));
        var (_, host, port, _) = listener.Advertise(Server!.Endpoints[listener.Name].Port);
        return $"{Bracketed(host)}:{port}";
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, 1) != 0) return;
        // Nobody comes back to temporary data: closing it in order would be for nothing.
        if (Server is not null) await (_isTemporary ? Server.KillAsync() : Server.StopAsync()).ConfigureAwait(false);
        if (_isTemporary) System.IO.Directory.Delete(Directory, recursive: true);
    }

    private static string Bracketed(string host) => host.Contains(':', StringComparison.Ordinal) ? $"[{host}]" : host;
}
