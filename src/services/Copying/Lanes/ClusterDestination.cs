using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Lanes;

/// <summary>Appends to topics that are being copied. It never truncates one: the copy may be the only one left.</summary>
public sealed class ClusterDestination(ClusterAccess cluster) : ILogDestination
{
    private const int FetchBytes = 4 * 1024 * 1024;
    private const int PartitionsPerFetch = 1_000;
    private const int RequestBytesDefault = 100 * 1024 * 1024;

    // Bounds for what a request has beside its batches.
    private const int HeaderBytes = 512;
    private const int PartitionBytes = 64;

    // A broker closes the connection of a larger request, which looks like a failure that passes.
    private readonly int _bodyBytesMax =
        (int.TryParse(cluster.Mirrors.ReadBrokerProperty("socket.request.max.bytes"), out int set) ? set : RequestBytesDefault)
        - HeaderBytes;

    public Dictionary<PartitionCopy, CopiedLog> Open(IReadOnlyList<PartitionCopy> copies)
    {
        Dictionary<TopicPartition, LedPartition> leaders = cluster.FindLeaders(copies.Select(static copy => copy.Target.Name));
        foreach (PartitionCopy copy in copies)
        {
            LedPartition? leader = leaders.GetValueOrDefault(new(copy.Target.Name, copy.Index));
            copy.TargetLeader = leader?.TopicId == copy.Target.Id ? (leader.Leader, leader.LeaderEpoch) : null;
            if (copy.TargetLeader is null) copy.Interrupt($"At {cluster.Name} the partition has no leader, or no longer exists.");
        }

        Dictionary<PartitionCopy, CopiedLog> opened = [];
        (PartitionCopy, Piece?)[] probes =
            [.. copies.Where(static copy => copy.TargetLeader is not null).Select(static copy => (copy, (Piece?)null))];
        (PartitionCopy Copy, LogRange Range)[] ranges = SendAsync(probes).GetAwaiter().GetResult();
        foreach ((PartitionCopy copy, LogRange range) in ranges.Where(static each => each.Range.IsEmpty)) opened[copy] = new(range, null);
        PooledFrame frame = new();
        foreach (var led in ranges.Where(static each => !each.Range.IsEmpty).GroupBy(static each => LeaderOf(each.Copy).Leader))
        {
            foreach (var some in led.Chunk(PartitionsPerFetch)) ReadLastBatches(led.Key, [.. some], frame, opened);
        }

        return opened.ToDictionary(
            static each => each.Key,
            each => each.Value with
            {
                AppendBytesMax = _bodyBytesMax - PartitionBytes,
                FindOpenTransactions = () => TopicCalls.FindOpenTransactions(cluster, [LeaderOf(each.Key)]).Values.FirstOrDefault(),
            });
    }

    public byte[] ReadLastBatch(PartitionCopy copy, long end)
    {
        FetchResponse.PartitionData data = cluster.Partitions.FetchAsync(new(LeaderOf(copy), end - 1, 1)).GetAwaiter().GetResult();
        return data is { ErrorCode: ErrorCode.None, Records: { IsEmpty: false } batch } ? batch.ToArray()
            : throw new CommandFailure($"At {cluster.Name} the last batch cannot be read: {data.ErrorCode.Text()}");
    }

    public Task AppendAsync(IReadOnlyList<(PartitionCopy Copy, Piece Piece)> pieces) =>
        SendAsync(pieces.Select(static each => (each.Copy, (Piece?)each.Piece)));

    public bool TryRestart(PartitionCopy copy, string reason) => false;

    private static LedPartition LeaderOf(PartitionCopy copy) =>
        new(copy.Target.Name, copy.Target.Id, copy.Index, copy.TargetLeader!.Value.Broker, copy.TargetLeader.Value.Epoch);

    /// <summary>One request for each leader, all at once. Returns the partitions that were accepted.</summary>
    private async Task<(PartitionCopy Copy, LogRange Range)[]> SendAsync(IEnumerable<(PartitionCopy Copy, Piece? Piece)> pieces)
    {
        var accepted = await Task.WhenAll(pieces.GroupBy(static each => LeaderOf(each.Copy).Leader).Select(async led =>
        {
            MirroredAppend[] appends = led.ToArray(static each => new MirroredAppend(LeaderOf(each.Copy), each.Piece));
            List<(PartitionCopy, LogRange)> ranges = [];
            foreach (((PartitionCopy copy, _), MirroredResult result) in led.Zip(await SendInPartsAsync(appends)))
            {
                string right = result.Error == ErrorCode.ClusterAuthorizationFailed
                    ? "ALTER on the cluster" : $"WRITE on the topic {copy.Target.Name}";
                if (result.Error == ErrorCode.None) ranges.Add((copy, result.Range));
                else if (result.Error == ErrorCode.OffsetOutOfRange) copy.Interrupt("Another command is copying the partition too.");
                else copy.Refuse(cluster, result.Error, result.Message, right);
            }

            return ranges;
        }));
        return [.. accepted.SelectMany(static ranges => ranges)];
    }

    private async Task<MirroredResult[]> SendInPartsAsync(MirroredAppend[] appends)
    {
        long bytes = appends.Sum(static append => (append.Piece?.Batches.Length ?? 0L) + PartitionBytes);
        int half = appends.Length / 2;
        return bytes <= _bodyBytesMax || half == 0 ? await MirroredAppend.SendAsync(cluster, appends)
            : [.. await SendInPartsAsync(appends[..half]), .. await SendInPartsAsync(appends[half..])];
    }

    /// <summary>Only the first partition of a fetch is sure to get its batch, so the others are asked again until all have one.</summary>
    private void ReadLastBatches(
        int leader, List<(PartitionCopy Copy, LogRange Range)> rest, PooledFrame frame, Dictionary<PartitionCopy, CopiedLog> opened)
    {
        FetchSeries series = new(leader, FetchBytes, waitMsMax: 0);
        for (int served = 1; rest.Count > 0 && served > 0;)
        {
            PartitionFetch[] fetches =
                rest.ToArray(static each => new PartitionFetch(LeaderOf(each.Copy), each.Range.End - 1, FetchBytes));
            FetchResults results = cluster.Partitions.FetchAsync(series, fetches, frame).GetAwaiter().GetResult();
            served = rest.RemoveAll(each =>
            {
                if (!results.Partitions.TryGetValue(LeaderOf(each.Copy).Key, out FetchResponse.PartitionData? data)) return false;
                if (data.ErrorCode != ErrorCode.None)
                {
                    each.Copy.Refuse(cluster, data.ErrorCode, null, $"READ on the topic {each.Copy.Target.Name}");
                    return true;
                }

                if (RecordBatchView.TryRead(data.Records.GetValueOrDefault().Span, out RecordBatchView last) != RecordBatchStatus.Ok)
                {
                    return false;
                }

                opened[each.Copy] = new(each.Range, SameLog.MarkOf(last));
                return true;
            });
        }

        foreach ((PartitionCopy copy, _) in rest) copy.Interrupt($"At {cluster.Name} the last batch cannot be read.");
    }
}
