using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Node;

/// <summary>
/// Makes a <see cref="PendingComparison"/>. The node keeps running while it fails, because the broker that has the right properties may
/// need this node's vote. A broker that waits here serves no request, so two of them cannot confirm each other.
/// </summary>
internal sealed partial class JoinComparison(NodeContext node, MetadataLog log, MetadataPublisher publisher)
{
    private static readonly TimeSpan QuorumPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly PendingComparison _pending = new(node.Config);

    private int NodeId => node.Config.NodeId;

    /// <summary>Completes when the broker may register.</summary>
    /// <exception cref="BrokerStartException">The quorum has had no leader within the timeout.</exception>
    public async Task WaitAsync(TimeSpan quorumTimeout, CancellationToken token)
    {
        if (!_pending.Exists) return;
        await CatchUpAsync(quorumTimeout, token).WithoutHostPool();
        PeerListener listener = new(node.Config.InterBrokerListener, node.Protection.ForBrokerConnections(), node.Config.Link);
        using PeerConnections peers = new(listener, $"broker-{NodeId}-properties", () => publisher.Image);
        string? logged = null;
        while (_pending.Exists && await FindProblemAsync(peers, publisher.Image).WithoutHostPool() is { } problem)
        {
            if (problem != logged) Waiting(node.Logger, _pending.FilePath, logged = problem);
            _pending.WriteReason(problem);
            await Task.Delay(RetryPause, node.Time, token).OnWorker().WithoutHostPool();
        }

        _pending.End();
    }

    private async Task CatchUpAsync(TimeSpan timeout, CancellationToken token)
    {
        long startedTicks = node.Time.GetTimestamp();
        while (log.InitialHighWatermark is null)
        {
            if (node.Time.GetElapsedTime(startedTicks) >= timeout)
            {
                string causes = string.Concat(node.Observation.Peers.FindCurrent().Select(static fault => $"\nCannot use {fault.Text}"));
                throw new BrokerStartException($"The cluster does not register broker {NodeId}: no active controller was found.{causes}");
            }

            await Task.Delay(QuorumPause, node.Time, token).OnWorker().WithoutHostPool();
        }

        await publisher.AppliedAsync(log.InitialHighWatermark.Value - 1).WaitAsync(token).WithoutHostPool();
    }

    private async Task<string?> FindProblemAsync(PeerConnections peers, MetadataImage image)
    {
        // A new cluster has no topics, and all its brokers are here at the same time.
        int[] others = [.. image.Brokers.Keys.Where(id => id != NodeId)];
        if (image.TopicsById.Count == 0) return null;
        if (others is []) return _pending.Describe(PendingComparison.Alone);
        Dictionary<int, Dictionary<string, string>> brokers = [];
        List<string> failures = [];
        foreach (int id in others.Where(image.IsAlive))
        {
            try
            {
                var told = (await peers.CallAsync(id, new DescribeFindingsRequest(), RequestTimeout).WithoutHostPool()).Properties;
                if (told is []) failures.Add($"broker {id}: it runs another release, or denies this node DESCRIBE_CONFIGS.");
                else brokers[id] = told.ToDictionary(static property => property.Name, static property => property.Value);
            }
            catch (Exception cause) when (RequestFailures.IsNoResponse(cause))
            {
                failures.Add($"broker {id}: {cause.Message}");
            }
        }

        if (brokers.Count == 0)
        {
            return _pending.Describe(failures is [] ? PendingComparison.NoBroker : PendingComparison.Untold, [.. failures]);
        }

        brokers[NodeId] = SharedProperties.Of(node.Config, image.DynamicConfigsOf(NodeId));
        return SharedProperties.Compare(brokers, NodeId) is [_, ..] lines ? _pending.Describe(PendingComparison.Differ, lines) : null;
    }

    [LoggerMessage(3190, LogLevel.Warning,
        "The broker joins only with a running broker's properties, which take a restart, or when you delete {File}. {Problem}")]
    private static partial void Waiting(ILogger logger, string file, string problem);
}
