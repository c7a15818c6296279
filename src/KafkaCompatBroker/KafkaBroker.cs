using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Node;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Tools.Formatting;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker;

/// <summary>
/// A broker in this process that any Kafka client can use. Dozens may run side by side. Dispose it to stop it; a temporary data directory
/// goes with it.
/// </summary>
public sealed class KafkaBroker : IAsyncDisposable, IDisposable
{
    private readonly LocalNode _node;
    private readonly NodeFaults _faults = new();
    private readonly string? _clusterId;
    private readonly string[]? _quorumOptions;

    internal KafkaBroker(LocalNode node, string? clusterId = null, string[]? quorumOptions = null)
    {
        _node = node;
        _clusterId = clusterId;
        _quorumOptions = quorumOptions;
    }

    /// <summary>What clients need for <c>bootstrap.servers</c>: the address of the first listener.</summary>
    public string BootstrapServers => _node.AddressOf();

    /// <summary>The id of the cluster that the broker belongs to.</summary>
    public string ClusterId => Server.ClusterId;

    /// <summary>The id of the node.</summary>
    public int NodeId => Server.NodeId;

    /// <summary>The directory with the broker's data.</summary>
    public string DataDirectory => _node.Directory;

    /// <summary>Completes with the cause when the broker can serve no longer, for example because its disk has failed.</summary>
    public Task<Exception> Failure => Server.Failure;

    /// <summary>Whether it serves clients: started, and neither stopped, killed nor failed.</summary>
    public bool IsRunning => _node.Server is { IsStopped: false, Failure.IsCompleted: false };

    internal bool IsSound => IsRunning && !_faults.Any;

    private BrokerServer Server => _node.Server ?? throw new InvalidOperationException("The broker has not been started.");

    /// <summary>Starts a broker; clients can use it when the task completes.</summary>
    /// <param name="options">What it is like; null for a single node on a free port with a temporary directory.</param>
    /// <param name="cancellationToken">Gives up starting.</param>
    /// <exception cref="KafkaBrokerException">It cannot start with these options.</exception>
    public static async Task<KafkaBroker> StartAsync(KafkaBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        options ??= new KafkaBrokerOptions();
        KafkaBroker broker = new(
            new LocalNode(NodeSetup.Single(options), options.LoggerFactory ?? NullLoggerFactory.Instance, options.DataDirectory));
        try
        {
            await broker.RunAsync(cancellationToken).ConfigureAwait(false);
            await broker.CreateTopicsAsync(options.Topics, mayExist: true, cancellationToken).ConfigureAwait(false);
            return broker;
        }
        catch
        {
            await broker.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Where clients reach one of several listeners, as HOST:PORT.</summary>
    /// <param name="listener">Its name, such as PLAINTEXT.</param>
    public string AddressOf(string listener) => _node.AddressOf(listener);

    /// <summary>Creates a topic.</summary>
    /// <param name="topic">What it is like.</param>
    /// <param name="cancellationToken">Gives up waiting; the topic may be created all the same.</param>
    /// <exception cref="KafkaBrokerException">It exists, or cannot be made like this.</exception>
    public Task CreateTopicAsync(KafkaTopic topic, CancellationToken cancellationToken = default) =>
        CreateTopicsAsync([topic], mayExist: false, cancellationToken);

    /// <summary>
    /// Makes the broker silent until <see cref="Resume"/>, as a frozen machine is: connections stay open, but neither clients nor other
    /// nodes are heard or answered.
    /// </summary>
    public void Pause() => _faults.Link.Pause();

    /// <summary>Ends a <see cref="Pause"/>. What was sent meanwhile is served now, late.</summary>
    public void Resume() => _faults.Link.Resume();

    /// <summary>Breaks the connections to clients and other nodes, and every new one until <see cref="Reconnect"/>.</summary>
    public void Disconnect() => _faults.Link.Cut();

    /// <summary>Ends a <see cref="Disconnect"/>.</summary>
    public void Reconnect() => _faults.Link.Mend();

    /// <summary>
    /// Lets no log grow until <see cref="FreeDisk"/>: producers get KAFKA_STORAGE_ERROR, what is there stays readable. No real space is
    /// used up.
    /// </summary>
    public void FillDisk() => _faults.IsDiskFull = true;

    /// <summary>Ends a <see cref="FillDisk"/>.</summary>
    public void FreeDisk() => _faults.IsDiskFull = false;

    /// <summary>
    /// Stops in order: what was asked is answered, leadership is handed over, logs are closed. A pause, a disconnection and a full disk end
    /// first.
    /// </summary>
    public Task StopAsync()
    {
        _faults.End();
        return Server.StopAsync();
    }

    /// <summary>Ends the broker as a crash of its process would: connections break, nobody is told, and logs stay as they are.</summary>
    public Task KillAsync() => Server.KillAsync();

    /// <summary>Starts the broker again, at the same address and with the same data; one that still runs is stopped first.</summary>
    /// <param name="cancellationToken">Gives up starting.</param>
    /// <exception cref="KafkaBrokerException">It cannot start.</exception>
    public async Task RestartAsync(CancellationToken cancellationToken = default)
    {
        await StopAsync().ConfigureAwait(false);
        await RunAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stops the broker and removes its temporary directory.</summary>
    public ValueTask DisposeAsync()
    {
        _faults.End();
        return _node.DisposeAsync();
    }

    /// <summary>As <see cref="DisposeAsync"/>, for owners that can only wait.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();

    internal async Task RunAsync(CancellationToken token)
    {
        try
        {
            _node.Format(_clusterId, _quorumOptions);
            await _node.RunAsync(_faults, token).ConfigureAwait(false);
            _node.KeepPorts();
        }
        catch (Exception cause) when (cause is BrokerConfigException or BrokerStartException or FormatFailure or StorageException
            or IOException or UnauthorizedAccessException)
        {
            throw new KafkaBrokerException(cause.Message, cause);
        }
    }

    internal async Task CreateTopicsAsync(IEnumerable<KafkaTopic> topics, bool mayExist, CancellationToken token)
    {
        CreateTopicsRequest request = new() { TimeoutMs = 30_000, Topics = [.. topics.Select(Describe)] };
        if (request.Topics is []) return;
        CreateTopicsResponse response = await Server.CreateTopicsAsync(request, token).ConfigureAwait(false);
        foreach (CreateTopicsResponse.CreatableTopicResult topic in response.Topics)
        {
            if (topic.ErrorCode != ErrorCode.None && !(mayExist && topic.ErrorCode == ErrorCode.TopicAlreadyExists))
                throw new KafkaBrokerException($"Topic {topic.Name}: {topic.ErrorMessage ?? topic.ErrorCode.ToString()}");
        }
    }

    private static CreateTopicsRequest.CreatableTopic Describe(KafkaTopic topic) => new()
    {
        Name = topic.Name,
        NumPartitions = topic.Partitions,
        ReplicationFactor = topic.ReplicationFactor ?? -1,
        Configs =
        [
            .. topic.Properties.Select(static one => new CreateTopicsRequest.CreatableTopicConfig { Name = one.Key, Value = one.Value }),
        ],
    };
}
