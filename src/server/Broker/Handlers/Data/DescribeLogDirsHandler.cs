using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// DescribeLogDirs (key 35), v1-v5: this broker's log directories with the sizes of their partitions (KIP-113). v3 top-level error, v4
/// total and usable bytes of the volume (KIP-827), v5 cordoned directories (KIP-1066). A moving replica is listed twice; the future replica
/// has isFutureKey and its offset lag. Null topics mean all; unknown ones are left out.
/// </summary>
public sealed class DescribeLogDirsHandler(LogStore logs, IReadOnlyList<string> dataDirectories, Predicate<LogDirectory> isCordoned)
    : IRequestHandler<DescribeLogDirsRequest, DescribeLogDirsResponse>
{
    private const long UnknownBytes = -1;

    public AuthorizationResult<DescribeLogDirsResponse> Authorize(RequestContext context, DescribeLogDirsRequest request) =>
        context.MayCluster(AclOperation.Describe) ? default
        : new DescribeLogDirsResponse { ErrorCode = ErrorCode.ClusterAuthorizationFailed };

    public ValueTask<DescribeLogDirsResponse> HandleAsync(
        RequestContext context, DescribeLogDirsRequest request, CancellationToken token) => new(Describe(request));

    public DescribeLogDirsResponse Describe(DescribeLogDirsRequest request)
    {
        HashSet<(string Topic, int Partition)>? wanted = request.Topics is { } topics
            ? [.. topics.SelectMany(topic => topic.Partitions.Select(partition => (topic.Topic, partition)))]
            : null;
        ILookup<string, PartitionLog> byDirectory = logs.Logs.Concat(logs.Futures.All)
            .Where(log => wanted is null || wanted.Contains((log.TopicPartition.Topic, log.TopicPartition.Partition)))
            .ToLookup(log => log.LogDirectory, StringComparer.Ordinal);
        return new DescribeLogDirsResponse
        {
            Results =
                logs.Directories.Where(directory => dataDirectories.Contains(directory.Path))
                    .ToArray(directory => Describe(directory, byDirectory[directory.Path])),
        };
    }

    private DescribeLogDirsResponse.DescribeLogDirsResult Describe(LogDirectory directory, IEnumerable<PartitionLog> hosted)
    {
        DescribeLogDirsResponse.DescribeLogDirsResult result = new()
        {
            LogDir = directory.Path,
            TotalBytes = UnknownBytes,
            UsableBytes = UnknownBytes,
            IsCordoned = isCordoned(directory),
        };
        if (directory.IsOffline)
        {
            result.ErrorCode = ErrorCode.KafkaStorageError;
            return result;
        }

        result.Topics = hosted.GroupBy(log => log.TopicPartition.Topic, StringComparer.Ordinal)
            .ToArray(topic => new DescribeLogDirsResponse.DescribeLogDirsTopic
            {
                Name = topic.Key,
                Partitions = topic.ToArray(Describe),
            });

        // On a stalled network file system the size query would hang too.
        if (directory.Disk.IsStalled || directory.Reserve.Space() is not { } space) return result;
        result.TotalBytes = space.TotalBytes;
        result.UsableBytes = space.FreeBytes;
        return result;
    }

    private DescribeLogDirsResponse.DescribeLogDirsPartition Describe(PartitionLog log)
    {
        PartitionLog? current = logs.Find(log.TopicPartition);
        bool isFuture = current is not null && current != log;
        return new DescribeLogDirsResponse.DescribeLogDirsPartition
        {
            PartitionIndex = log.TopicPartition.Partition,
            PartitionSize = log.SizeBytes,
            OffsetLag = isFuture
                ? Math.Max(0, current!.LogEndOffset - log.LogEndOffset) : Math.Max(0, log.HighWatermark - log.LogEndOffset),
            IsFutureKey = isFuture,
        };
    }
}
