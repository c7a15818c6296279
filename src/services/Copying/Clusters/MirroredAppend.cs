using KafkaCompatBroker.Client.Partitions;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Copying.Clusters;

/// <summary>The response for one partition. Without an error, all of <paramref name="Range"/> is committed.</summary>
internal sealed record MirroredResult(TopicPartition Partition, ErrorCode Error, string? Message, LogRange Range);

/// <summary>One partition of an AppendMirrored request. Without a piece, it only asks for the start and the end.</summary>
internal sealed record MirroredAppend(LedPartition Partition, Piece? Piece)
{
    /// <summary>Sends partitions of one leader. Each gets a result, in the same order, also if the leader does not respond.</summary>
    public static async Task<MirroredResult[]> SendAsync(ClusterAccess cluster, IReadOnlyList<MirroredAppend> appends)
    {
        AppendMirroredRequest request = new()
        {
            TimeoutMs = cluster.Admin.Settings.RequestTimeoutMs / 3,
            Topics = appends.GroupBy(static append => append.Partition.TopicId).ToArray(static topic => new AppendMirroredRequest.TopicData
            {
                TopicId = topic.Key,
                Partitions = topic.ToArray(static append => new AppendMirroredRequest.PartitionData
                {
                    PartitionIndex = append.Partition.Index,
                    ExpectedEndOffset = append.Piece?.ExpectedEnd ?? -1,
                    LogStartOffset = append.Piece?.Range.Start ?? -1,
                    Records = append.Piece?.Batches,
                }),
            }),
        };
        AppendMirroredResponse response;
        try
        {
            response = await cluster.Partitions.CallAsync(appends[0].Partition.Leader, request);
        }
        catch (Exception cause) when (CallFailures.Covers(cause))
        {
            // The user may lack the right to read that limit.
            long bytes = appends.Sum(static append => append.Piece?.Batches.Length ?? 0L);
            string message = bytes == 0 ? cause.Message
                : $"{cause.Message} If that repeats, compare socket.request.max.bytes with the {CopyReport.Size(bytes)} of the request.";
            return appends.ToArray(append => new MirroredResult(append.Partition.Key, ErrorCode.NetworkException, message, default));
        }

        Dictionary<(Uuid, int), AppendMirroredResponse.PartitionResult> results = [];
        foreach (AppendMirroredResponse.TopicResult topic in response.Topics)
        {
            foreach (AppendMirroredResponse.PartitionResult each in topic.Partitions) results[(topic.TopicId, each.PartitionIndex)] = each;
        }

        if (response.ThrottleTimeMs > 0) await Task.Delay(Math.Min(response.ThrottleTimeMs, request.TimeoutMs));
        return appends.ToArray(append => results.TryGetValue((append.Partition.TopicId, append.Partition.Index), out var result)
            ? new MirroredResult(append.Partition.Key, result.ErrorCode, result.ErrorMessage, new(result.LogStartOffset, result.EndOffset))
            : new(append.Partition.Key, ErrorCode.UnknownServerError, null, default));
    }
}
