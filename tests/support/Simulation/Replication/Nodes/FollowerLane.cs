using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Following;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Simulation.Replication.Checks;

namespace KafkaCompatBroker.Simulation.Replication.Nodes;

/// <summary>
/// Replicates from one leader: sends the requests of <see cref="OutgoingFetches"/> and hands the responses to the local replicas.
/// </summary>
internal sealed class FollowerLane(BrokerProcess broker, int leader)
{
    private const int BackoffMs = 80;

    private readonly OutgoingFetches _fetches = new(
        new FollowerLimits(broker.Id, BytesMin: 1, broker.History.Swarm.FetchBytes, BytesMax: 8_000, WaitMsMax: 250, BackoffMs));

    private readonly Dictionary<TopicPartition, LocalFollower> _copies = [];
    private (BrokerProcess? Peer, long Id, CancellationTokenSource Closing)? _connection;
    private bool _isRunning;

    /// <summary>Follows what the broker's metadata says now.</summary>
    public void TakeReplicas()
    {
        foreach (TopicPartition name in broker.History.AllPartitions)
        {
            PartitionImage? placement = broker.Host.Placement(name.Topic, name.Partition);
            Partition? partition = placement?.Leader == leader ? broker.Find(name) : null;
            if (_copies.TryGetValue(name, out LocalFollower? known))
            {
                if (known.Partition == partition && known.LeaderEpoch == placement!.LeaderEpoch) continue;
                known.Retire();
                _fetches.Unfollow(known.Id);
                _copies.Remove(name);
            }

            if (partition is not null)
            {
                _fetches.Follow(_copies[name] = new(partition, leader, placement!.LeaderEpoch, broker.Host.Throttles.Followers));
            }
        }

        if (!_isRunning && _fetches.Count > 0) broker.Spawn(RunAsync);
    }

    private async Task RunAsync()
    {
        _isRunning = true;
        while (_fetches.Count > 0)
        {
            // With flush.messages it is the sync that hangs, and the product has to hold the next fetch back.
            bool hangs = broker.Machine.IsStalled || (broker.Machine.IsDiskFrozen && !broker.History.Swarm.Settings.Flushes);
            if (hangs || _fetches.Next(broker.Epoch, broker.Timers.NowMs) is not { } request || !await FetchAsync(request))
            {
                await broker.SleepAsync(BackoffMs);
            }
        }

        _isRunning = false;
    }

    private async Task<bool> FetchAsync(FetchRequest request)
    {
        (BrokerProcess? peer, long id, CancellationTokenSource closing) =
            _connection ??= (broker.History.Serving(leader), broker.History.NextNumber(), new CancellationTokenSource());
        (LocalFollower, long)[] asked = [.. _copies.Values.Select(static copy => (copy, copy.Partition.Log.LogEndOffset))];
        if (await broker.CallAsync(peer, other => ServeAsync(other, request, asked, id, closing.Token)) is not { } response)
        {
            peer?.After(broker.Random.Exponential(100), closing.Cancel);
            _connection = null;
            _fetches.HandleLostResponse();
            return false;
        }

        broker.History.Note(Situation.FetchSessionRefused, response.ErrorCode != ErrorCode.None);
        IReadOnlyList<FollowerStep> steps = _fetches.HandleResponse(response, broker.Timers.NowMs, out bool mustPause);
        foreach (FollowerStep step in steps)
        {
            if (await TakeAsync(step, (LocalFollower)step.Replica) != ErrorCode.None && step.Kind != FollowerStepKind.Rest)
            {
                _fetches.BackOff(step.Replica, broker.Timers.NowMs);
            }
        }

        return !mustPause;
    }

    private async Task<FetchResponse?> ServeAsync(
        BrokerProcess peer, FetchRequest request, (LocalFollower Copy, long Offset)[] asked, long connectionId, CancellationToken closed)
    {
        Dictionary<TopicIdPartition, Action> checks = [];
        foreach ((LocalFollower copy, long offset) in asked)
        {
            if (peer.Find(copy.Partition.Name) is not { } led) continue;
            checks[copy.Id] = broker.History.Pauses.Fetching(peer, led, copy.LeaderEpoch, broker, offset);
        }

        FetchResponse? response = await peer.Requests.FetchAsync(request, connectionId, closed);
        foreach (FetchResponse.FetchableTopicResponse topic in response!.Responses)
        {
            foreach (FetchResponse.PartitionData data in topic.Partitions)
            {
                if (data is not { ErrorCode: ErrorCode.None, DivergingEpoch.Epoch: < 0 }) continue;
                checks.GetValueOrDefault(new(topic.TopicId, data.PartitionIndex))?.Invoke();
            }
        }

        return response;
    }

    private async ValueTask<ErrorCode> TakeAsync(FollowerStep step, LocalFollower copy)
    {
        if (copy.MustRestore(step.Kind))
        {
            broker.Spawn(() => RestoreAsync(copy));
            return ErrorCode.OffsetMovedToTieredStorage;
        }

        try
        {
            return step.Kind switch
            {
                FollowerStepKind.Append => Append(copy, step.Response),
                FollowerStepKind.Truncate => Truncate(copy, step.Response.DivergingEpoch),
                FollowerStepKind.FindOffsets => await MoveInsideAsync(copy),
                _ => step.Response.ErrorCode,
            };
        }
        catch (IOException)
        {
            return ErrorCode.KafkaStorageError;
        }
    }

    private async Task RestoreAsync(LocalFollower copy)
    {
        try
        {
            if (await copy.RestoreAsync(() => broker.WallMs)) broker.Tell($"restores {copy.Partition.Name} at {copy.Position}");
        }
        catch (IOException)
        {
            // The next fetch tries again.
        }
    }

    private ErrorCode Append(LocalFollower copy, FetchResponse.PartitionData response)
    {
        // The leader cannot compare the epochs of a follower that ends where its own log starts.
        (long start, long end, int lastEpoch) = copy.Position;
        if (start < end && end == response.LogStartOffset)
        {
            BatchFacts? committed = broker.History.Replicas.Committed(copy.Partition.Name).At(end - 1);
            broker.History.Note(Situation.FollowerDiffersBelowLogStart, committed is not null && committed.Epoch != lastEpoch);
            bool hasBatch = RecordBatchView.TryRead((response.Records ?? default).Span, out RecordBatchView first) == RecordBatchStatus.Ok;
            broker.History.Note(Situation.FirstBatchOverlapsFollower, hasBatch && first.BaseOffset < end);
        }

        return copy.Append(response, broker.WallMs, out _);
    }

    private ErrorCode Truncate(LocalFollower copy, FetchResponse.EpochEndOffset diverging)
    {
        broker.Tell($"cuts {copy.Partition.Name} at {copy.Position}: epoch {diverging.Epoch} ends at {diverging.EndOffset}");
        broker.History.Note(Situation.DivergingEpoch);
        broker.History.Note(
            Situation.DivergedOverSeveralEpochs, copy.Partition.Log.OffsetForEpoch(diverging.Epoch).Epoch < diverging.Epoch);
        return copy.TruncateTo(diverging.Epoch, diverging.EndOffset, broker.WallMs);
    }

    private async Task<ErrorCode> MoveInsideAsync(LocalFollower copy)
    {
        broker.History.Note(Situation.FollowerOutOfRange);
        return await ListAsync(BrokerRequests.Latest) is { ErrorCode: ErrorCode.None } latest
            && await ListAsync(BrokerRequests.Earliest) is { ErrorCode: ErrorCode.None } earliest
            ? copy.TruncateToLeaderRange(earliest.Offset, latest.Offset, broker.WallMs)
            : ErrorCode.OffsetOutOfRange;

        Task<ListOffsetsResponse.ListOffsetsPartitionResponse?> ListAsync(long which) => broker.CallAsync(
            broker.History.Serving(leader),
            other => other.Requests.ListOffsetAsync(copy.Partition.Name, copy.LeaderEpoch, which, broker.Id));
    }
}
