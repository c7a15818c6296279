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
/// Holds a broker back until its disk has <see cref="AcceptedProperties"/>. The node keeps running, because the broker that has the right
/// properties may need this node's vote. A broker that waits here serves no request, so two of them cannot confirm each other.
/// </summary>
internal sealed partial class JoinComparison(NodeContext node, MetadataLog log, MetadataPublisher publisher)
{
    private static readonly TimeSpan QuorumPause = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(5);

    private readonly AcceptedProperties _accepted = new(node.Config, node.Config.InstallationId);

    private int NodeId => node.Config.NodeId;

    /// <summary>Completes when the broker may register.</summary>
    /// <exception cref="BrokerStartException">The quorum has had no leader within the timeout.</exception>
    public async Task WaitAsync(TimeSpan quorumTimeout, CancellationToken token)
    {
        if (!_accepted.IsPending) return;
        await CatchUpAsync(quorumTimeout, token).WithoutHostPool();
        PeerListener listener = new(node.Config.InterBrokerListener, node.Protection.ForBrokerConnections(), node.Config.Link);
        using PeerConnections peers = new(listener, $"broker-{NodeId}-properties", () => publisher.Image);
        RepeatedFailures failures = new(node.Time);
        while (await FindProblemAsync(peers, publisher.Image).WithoutHostPool() is { } problem)
        {
            if (failures.ShouldLog("join", problem.Text)) Waiting(node.Logger, problem.Text);
            TryWrite(() => _accepted.WriteProblem(problem));
            await Task.Delay(RetryPause, node.Time, token).OnWorker().WithoutHostPool();
        }

        TryWrite(_accepted.Accept);
    }

    private static void TryWrite(Action write)
    {
        try
        {
            write();
        }
        catch (IOException)
        {
            // A node must start on a full disk. The log has the problem too, and the next start compares again.
        }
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

    private async Task<ComparisonProblem?> FindProblemAsync(PeerConnections peers, MetadataImage image)
    {
        // A new cluster has no topics, and all its brokers are here at the same time.
        int[] others = [.. image.Brokers.Keys.Where(id => id != NodeId)];
        if (image.TopicsById.Count == 0) return null;
        if (others is []) return ComparisonProblem.Of(NodeId, ComparisonVerdict.Alone);
        Dictionary<int, Dictionary<string, string>> brokers = [];
        Dictionary<int, NodeConfiguration> configurations = [];
        List<string> failures = [];
        foreach (int id in others.Where(image.IsAlive))
        {
            try
            {
                var response = await peers.CallAsync(id, new DescribeFindingsRequest(), RequestTimeout).WithoutHostPool();
                if (NodeConfiguration.From(response) is { } configuration) configurations[id] = configuration;
                var told = response.Properties;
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
            return ComparisonProblem.Of(NodeId, failures is [] ? ComparisonVerdict.NoBroker : ComparisonVerdict.Untold, [.. failures]);
        }

        brokers[NodeId] = SharedProperties.Of(node.Config, image.DynamicConfigsOf(NodeId));
        configurations[NodeId] = NodeConfiguration.Of(node.Config, image.DynamicConfigsOf(NodeId));
        return PropertyDifference.Among(brokers, NodeId) is [_, ..] differences
            ? ComparisonProblem.Of(NodeId, ComparisonVerdict.Differ, [.. differences.Select(each => each.Describe(configurations))]) : null;
    }

    [LoggerMessage(3190, LogLevel.Warning,
        "The broker joins only with a running broker's properties, after a restart, or by nodes start --accept-differences. {Problem}")]
    private static partial void Waiting(ILogger logger, string problem);
}
