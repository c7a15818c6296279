using System.Collections.Concurrent;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Quorum;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Controller;

/// <summary>
/// Delays topics with the automatic replication factor while a new cluster still expects its third broker. The broker that is asked waits,
/// because a wait in the controller would block all other requests on that broker's connection. Thread-safe.
/// </summary>
public sealed class ClusterFormation
{
    // Leaves enough of a request's timeout to create the topics.
    private const int CreationMs = 2_000;

    private readonly ClusterView _cluster;
    private readonly MetadataLog _log;
    private readonly QuorumEndpoints _endpoints;
    private readonly TimeProvider _time;

    // When this node first saw the registration of each controller.
    private readonly ConcurrentDictionary<int, long> _registeredMs = new();

    public ClusterFormation(ClusterView cluster, MetadataLog log, QuorumEndpoints endpoints, TimeProvider time)
    {
        (_cluster, _log, _endpoints, _time) = (cluster, log, endpoints, time);
        cluster.Publisher.Subscribe(NoteControllers, (before, after, _) =>
        {
            if (before.Controllers != after.Controllers) NoteControllers(after);
        });
    }

    /// <summary>For how long this broker still expects the others; zero if it does not.</summary>
    private long RemainingMs =>
        _log.FirstTimestampMs is { } firstTimestampMs && DefaultReplication.SetIn(_cluster.Configs) is null
        && _endpoints.VoterIds is var voters
            ? DefaultReplication.AwaitsBrokersForMs(
                _cluster.Image, _cluster.ActiveControllerId, voters, _time.GetUtcNow().ToUnixTimeMilliseconds() - firstTimestampMs,
                RegisteredForMs(voters))
            : 0;

    public bool Delays(CreateTopicsRequest.CreatableTopic topic) =>
        topic is { ReplicationFactor: -1, Assignments: [] } && RemainingMs > 0 && _cluster.Image.Topic(topic.Name) is null;

    /// <summary>Ends shortly before the request's timeout at the latest, because clients do not retry a failed CreateTopics.</summary>
    public async Task WaitAsync(CreateTopicsRequest request, CancellationToken token)
    {
        long deadlineMs = _time.MonotonicMs() + request.TimeoutMs - CreationMs;

        // A new image can also shorten the wait, when the last voter registers.
        while (_cluster.Image.Offset is var seen && Math.Min(RemainingMs, deadlineMs - _time.MonotonicMs()) is > 0 and var waitMs
            && Array.Exists(request.Topics, Delays))
        {
            try
            {
                await _cluster.Publisher.AppliedAsync(seen + 1).WaitAsync(TimeSpan.FromMilliseconds(waitMs), _time, token)
                    .WithoutHostPool();
            }
            catch (TimeoutException)
            {
                return;
            }
        }
    }

    /// <summary>The same for a client's request, which is forwarded without being decoded at all other times.</summary>
    public Task WaitAsync(RequestContext context, ReadOnlyMemory<byte> body)
    {
        if (RemainingMs == 0) return Task.CompletedTask;
        WireReader reader = new(body) { Account = context.Memory };
        return WaitAsync(CreateTopicsRequest.Read(ref reader, context.ApiVersion), context.Session.Closed);
    }

    private void NoteControllers(MetadataImage image)
    {
        foreach (int id in image.Controllers.Keys) _registeredMs.TryAdd(id, _time.MonotonicMs());
    }

    private long? RegisteredForMs(IReadOnlyList<int> voters) =>
        voters.Count > 0 && voters.All(_registeredMs.ContainsKey) ? _time.MonotonicMs() - voters.Max(id => _registeredMs[id]) : null;
}
