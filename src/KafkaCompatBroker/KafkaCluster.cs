using KafkaCompatBroker.Storage;
using Microsoft.Extensions.Logging.Abstractions;

namespace KafkaCompatBroker;

/// <summary>
/// Several brokers in this process that form one cluster, to see what your own code does when one of them is killed, paused, cut off
/// or out of disk. All data is temporary.
/// </summary>
public sealed class KafkaCluster : IAsyncDisposable, IDisposable
{
    private KafkaCluster(IReadOnlyList<KafkaBroker> brokers) => Brokers = brokers;

    /// <summary>The brokers, with the node ids 1, 2 and so on.</summary>
    public IReadOnlyList<KafkaBroker> Brokers { get; }

    /// <summary>What clients need for <c>bootstrap.servers</c>: the addresses of all brokers.</summary>
    public string BootstrapServers => string.Join(',', Brokers.Select(static broker => broker.BootstrapServers));

    /// <summary>Starts a cluster; clients can use every broker when the task completes.</summary>
    /// <param name="nodes">How many; each is a broker and votes on controllers, so that three do without one and five without two.</param>
    /// <param name="options">What all of them are like. A data directory cannot be chosen.</param>
    /// <param name="cancellationToken">Gives up starting.</param>
    /// <exception cref="KafkaBrokerException">The nodes cannot start with these options.</exception>
    public static async Task<KafkaCluster> StartAsync(
        int nodes = 3, KafkaBrokerOptions? options = null, CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(nodes);
        options ??= new KafkaBrokerOptions();
        if (options.DataDirectory is not null)
            throw new ArgumentException("A cluster keeps its data in temporary directories.", nameof(options));

        string clusterId = RandomId.Next().ToString();
        (IReadOnlyList<Dictionary<string, string>> properties, string voters) = NodeSetup.Quorum(nodes, options);
        KafkaCluster cluster = new(
        [
            .. properties.Select(own => new KafkaBroker(
                new LocalNode(own, options.LoggerFactory ?? NullLoggerFactory.Instance), clusterId, ["--initial-controllers", voters])),
        ]);
        try
        {
            // All at once, and the first that fails cancels the others: they would wait for its vote.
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
    /// <param name="topic">What it is like.</param>
    /// <param name="cancellationToken">Gives up waiting; the topic may be created all the same.</param>
    /// <exception cref="KafkaBrokerException">It exists, or cannot be made like this.</exception>
    public Task CreateTopicAsync(KafkaTopic topic, CancellationToken cancellationToken = default) =>
        (Brokers.FirstOrDefault(static broker => broker.IsSound) ?? Brokers[0]).CreateTopicAsync(topic, cancellationToken);

    /// <summary>Ends all brokers and removes their data.</summary>
    public async ValueTask DisposeAsync() =>
        await Task.WhenAll(Brokers.Select(static broker => broker.DisposeAsync().AsTask())).ConfigureAwait(false);

    /// <summary>As <see cref="DisposeAsync"/>, for owners that can only wait.</summary>
    public void Dispose() => DisposeAsync().AsTask().GetAwaiter().GetResult();
}
