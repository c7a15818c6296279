using KafkaCompatBroker.Broker.Partitions;
using KafkaCompatBroker.Broker.Partitions.Fetching;
using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Broker.Serving.Authorization;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Replication;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Reading;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Broker.Serving.Authorization.AuthorizationChecks;

namespace KafkaCompatBroker.Broker.Handlers.Data;

/// <summary>
/// ListOffsets (key 2), v1-v11: offsets by time or by a special timestamp. v2 isolation level (KIP-98), v4 current leader epoch (KIP-320),
/// v5 OFFSET_NOT_AVAILABLE (KIP-207), v7 -3 largest timestamp (KIP-734), v8 -4 earliest local (KIP-405), v9 -5 latest tiered (KIP-1005),
/// v10 timeout (KIP-1075), v11 -6 earliest not yet tiered (KIP-1023). By time, remote segments are searched too. KAFKA_STORAGE_ERROR or
/// CORRUPT_MESSAGE when a search by time cannot read the log. Such searches run on the read threads of their directories.
/// </summary>
public sealed class ListOffsetsHandler(PartitionHost host, IDiskReads disk) : IRequestHandler<ListOffsetsRequest, ListOffsetsResponse>
{
    private const int ConsumerReplicaId = -1;
    private const int DebuggingReplicaId = -2;
    private const sbyte ReadCommitted = 1;
    private const short LeaderEpochVersion = 4;
    private const short OffsetNotAvailableVersion = 5;

    public AuthorizationResult<ListOffsetsResponse> Authorize(RequestContext context, ListOffsetsRequest request)
    {
        (request.Topics, ListOffsetsRequest.ListOffsetsTopic[] refused) = Split(
            request.Topics, topic => context.MayTopic(AclOperation.Describe, topic.Name, topic.Partitions.Length));
        if (refused.Length == 0) return default;
        return new Action<ListOffsetsResponse>(response => response.Topics =
        [
            .. response.Topics,
            .. refused.ToArray(static topic => new ListOffsetsResponse.ListOffsetsTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ToArray(static partition => new ListOffsetsResponse.ListOffsetsPartitionResponse
                {
                    PartitionIndex = partition.PartitionIndex, ErrorCode = ErrorCode.TopicAuthorizationFailed,
                }),
            }),
        ]);
    }

    public async ValueTask<ListOffsetsResponse> HandleAsync(RequestContext context, ListOffsetsRequest request, CancellationToken token)
    {
        HashSet<TopicPartition> once = [];
        HashSet<TopicPartition> twice = [];
        foreach (ListOffsetsRequest.ListOffsetsTopic topic in request.Topics)
        {
            foreach (ListOffsetsRequest.ListOffsetsPartition partition in topic.Partitions)
            {
                if (!once.Add(new(topic.Name, partition.PartitionIndex))) twice.Add(new(topic.Name, partition.PartitionIndex));
            }
        }

        List<Search> searches = [];
        ListOffsetsResponse response = new()
        {
            Topics = request.Topics.ToArray(topic => new ListOffsetsResponse.ListOffsetsTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.DistinctBy(partition => partition.PartitionIndex).ToArray(partition =>
                    twice.Contains(new(topic.Name, partition.PartitionIndex))
                        ? Refuse(partition, ErrorCode.InvalidRequest)
                        : Find(context.ApiVersion, request, topic.Name, partition, searches)),
            }),
        };
        if (searches.Count > 0)
        {
            var byTier = searches.ToLookup(static search => search.Timestamp >= 0 && search.Log.Config.Tiering is not null);
            await Task.WhenAll(byTier[false].GroupBy(static search => search.Log.LogDirectory).Select(SearchOnDiskAsync)
                .Append(SearchTieredAsync(byTier[true], request.TimeoutMs))).WithoutHostPool();
        }

        return response;
    }

    // A few at a time, so that one request does not fill remote.log.reader.max.pending.tasks. They share the request's timeout.
    private async Task SearchTieredAsync(IEnumerable<Search> searches, int timeoutMs)
    {
        const int SearchesAtOnce = 16;
        if (!searches.Any()) return;
        using CancellationTokenSource timeout = host.Tier!.Reads.StartSearchTimeout(timeoutMs);
        foreach (Search[] some in searches.Chunk(SearchesAtOnce)) await Task.WhenAll(some.ToArray(SearchAsync)).WithoutHostPool();

        async Task SearchAsync(Search search)
        {
            (search.Response.ErrorCode, TimestampedOffset? found) =
                await host.Tier.Reads.FindByTimestampAsync(search.Log, search.Timestamp, timeout.Token).WithoutHostPool();
            Report(search, OffsetSearch.Visible(found, search.View));
        }
    }

    private static void Report(in Search search, FoundOffset found)
    {
        search.Response.Timestamp = found.TimestampMs;
        search.Response.Offset = found.Offset;
        search.Response.LeaderEpoch = search.Version >= LeaderEpochVersion ? found.LeaderEpoch : -1;
    }

    private Task SearchOnDiskAsync(IGrouping<string, Search> directory)
    {
        if (!disk.IsStalled(directory.Key)) return disk.RunAsync(directory.Key, () => directory.ToArray(Run));

        foreach (Search search in directory) search.Response.ErrorCode = ErrorCode.KafkaStorageError;
        return Task.CompletedTask;
    }

    private ListOffsetsResponse.ListOffsetsPartitionResponse Find(
        short version, ListOffsetsRequest request, string topic, ListOffsetsRequest.ListOffsetsPartition requested, List<Search> searches)
    {
        ErrorCode error = host.Find(topic, requested.PartitionIndex, out Partition? partition);
        if (partition is null) return Refuse(requested, error);
        if (!OffsetSearch.IsKnown(requested.Timestamp, version)) return Refuse(requested, ErrorCode.UnsupportedVersion);

        ReadLimit limit = request.ReplicaId != ConsumerReplicaId
            ? ReadLimit.LogEnd
            : request.IsolationLevel == ReadCommitted ? ReadLimit.LastStableOffset : ReadLimit.HighWatermark;
        PartitionView view = partition.View(requested.CurrentLeaderEpoch, request.ReplicaId != DebuggingReplicaId, limit);
        if (view.Error != ErrorCode.None) return Refuse(requested, view.Error);
        if (!view.IsHighWatermarkKnown && OffsetSearch.DependsOnEnd(requested.Timestamp) && limit != ReadLimit.LogEnd)
        {
            return Refuse(requested, version >= OffsetNotAvailableVersion ? ErrorCode.OffsetNotAvailable : ErrorCode.LeaderNotAvailable);
        }

        Search search = new(partition.Log, view, requested.Timestamp, version, Refuse(requested, ErrorCode.None));
        if (OffsetSearch.ReadsLog(requested.Timestamp)) searches.Add(search);
        else Run(search);
        return search.Response;
    }

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Run(Search search)
    {
        ListOffsetsResponse.ListOffsetsPartitionResponse response = search.Response;
        try
        {
            Report(search, OffsetSearch.Find(search.Log, search.View, search.Timestamp));
        }
        catch (StorageException)
        {
            response.ErrorCode = ErrorCode.KafkaStorageError;
        }
        catch (RecordFormatException)
        {
            response.ErrorCode = ErrorCode.CorruptMessage;
        }

        return response;
    }

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Refuse(
        ListOffsetsRequest.ListOffsetsPartition requested, ErrorCode error) =>
        new() { PartitionIndex = requested.PartitionIndex, ErrorCode = error, Timestamp = -1, Offset = -1, LeaderEpoch = -1 };

    private readonly record struct Search(
        PartitionLog Log, PartitionView View, long Timestamp, short Version, ListOffsetsResponse.ListOffsetsPartitionResponse Response);
}
