using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker;

/// <summary>
/// A cluster of in-process brokers, for testing how your code behaves when a broker is killed, paused, disconnected or out of disk space.
/// All data is temporary.
/// </summary>
public sealed class KafkaCluster : IAsyncDisposable, IDisposable
{
    private KafkaCluster(IReadOnlyList<KafkaBroker> brokers) => Brokers = brokers;

    /// <summary>The brokers, with the node ids 1, 2 and so on.</summary>
    public IReadOnlyList<KafkaBroker> Brokers { get; }

    /// <summary>The value for a client's <c>bootstrap.servers</c>: the addresses of all brokers.</summary>
    public string BootstrapServers => string.Join(',', Brokers.Select(static broker => broker.BootstrapServers));

    /// <summary>Starts a cluster. Clients can connect to every broker when the task completes.</summary>
    /// <param name="nodes">
    /// The number of nodes. Each is both a broker and a controller, so three nodes tolerate one failure and five tolerate two.
    /// </param>
    /// <param name="options">The configuration of every node. It must not set a data directory.</param>
    /// <param name="cancellationToken">Cancels the startup.</param>
    /// <exception cref="KafkaBrokerException">The nodes cannot start with these options.</exception>
    public static async Task<KafkaCluster> StartAsync(
        int nodes = 3, KafkaBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        options ??= new KafkaBrokerOptions();
        if (options.DataDirectory is not null)
        {
            throw new ArgumentException("A cluster keeps its data in temporary directories.", nameof(options));
        }

        string clusterId = RandomId.Next().ToString();
        (IReadOnlyList<Dictionary<string, string>> properties, string voters) = NodeSetup.Quorum(nodes, options);
        KafkaCluster cluster = new(
        [
            .. properties.Select(own => new KafkaBroker(
                new LocalNode(own, options.LoggerFactory ?? NullLoggerFactory.Instance), clusterId, ["--initial-controllers", voters])),
        ]);
        try
        {
            // The nodes start in parallel. The first failure cancels the others, which would otherwise wait for that node's vote.
            ParallelOptions all = new() { MaxDegreeOfParallelism = nodes, CancellationToken = cancellationToken };
            await Parallel.ForEachAsync(cluster.Brokers, all, static (broker, token) => new(broker.RunAsync(token))).ConfigureAwait(false);
            await cluster.Brokers[0].CreateTopicsAsync(options.Topics, mayExist: false, cancellationToken).ConfigureAwait(false);
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync().ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Creates a topic.</summary>
    /// <param name="topic">The topic's name, partition count, replication factor and configs.</param>
    /// <param name="cancellationToken">Cancels the wait; the topic may still be created.</param>
    /// <exception cref="KafkaBrokerException">The topic already exists, or cannot be created with these settings.</exception>
    public Task CreateTopicAsync(KafkaTopic topic, CancellationToken cancellationToken = default) =>
        (Brokers.FirstOrDefault(static broker => broker.IsHealthy) ?? Brokers[0]).CreateTopicAsync(topic, cancellationToken);

    /// <summary>Stops all brokers and deletes their data.</summary>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Brokers.Select(static broker => broker.DisposeAsync().AsTask())).ConfigureAwait(false);

    /// <summary>The blocking form of <see cref="DisposeAsync"/>.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
