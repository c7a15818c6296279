using System.Runtime.InteropServices;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeStraysResponse;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>What the brokers that run say about their stray logs.</summary>
/// <param name="Copies">The logs that the user may read.</param>
/// <param name="Denied">The names of the others.</param>
/// <param name="Directories">The log directories of each broker.</param>
internal sealed record StraySurvey(
    IReadOnlyList<StrayReplica> Strays, IReadOnlySet<string> Denied, IReadOnlyDictionary<int, DirectoryData[]> Directories);

/// <summary>Lists, reads and discards stray logs. Only <see cref="Fetch"/> is thread-safe.</summary>
internal sealed class StrayCalls(ClusterAccess cluster, CopyReport report)
{
    public const int FetchBytes = 4 * 1024 * 1024;

    /// <param name="topics">The names; null for all.</param>
    /// <exception cref="ToolFailure">A broker is too old, or refuses.</exception>
    public StraySurvey Survey(string[]? topics = null)
    {
        List<StrayReplica> strays = [];
        HashSet<string> denied = [];
        Dictionary<int, DirectoryData[]> directories = [];
        foreach (int broker in cluster.ListBrokers().Order())
        {
            DescribeStraysResponse response = Call(broker, new() { Topics = topics }).Last();
            directories[broker] = response.Directories;
            foreach (LogData log in response.Logs)
            {
                if (ClusterAccess.IsDenied(log.ErrorCode)) denied.Add(log.Topic);
                else strays.Add(ToStray(broker, log));
            }
        }

        return new(strays, denied, directories);
    }

    /// <summary>Removes stray logs for good, and reports those for which that fails.</summary>
    public void Discard(IEnumerable<StrayReplica> strays)
    {
        int discarded = 0;
        foreach (IGrouping<int, StrayReplica> ofBroker in strays.GroupBy(static stray => stray.Broker))
        {
            DescribeStraysRequest request = new() { DiscardedPaths = ofBroker.ToArray(static stray => stray.Path) };
            foreach (LogData log in Call(ofBroker.Key, request).SelectMany(static response => response.Logs))
            {
                if (log.ErrorCode == ErrorCode.None) discarded++;
                else report.Problem($"{log.Topic}: {cluster.Explain(log.ErrorCode, log.ErrorMessage, $"DELETE on the topic {log.Topic}")}");
            }
        }

        report.Say($"Discarded {CopyReport.Count(discarded, "stray log")}.");
    }

    public StrayRead Fetch(StrayReplica stray, long offset, int bytesMax)
    {
        FetchDeletedRequest.PartitionData wanted =
            new() { PartitionIndex = stray.Name.Partition, StrayPath = stray.Path, FetchOffset = offset, MaxBytes = bytesMax };
        FetchDeletedRequest request = new() { MaxBytes = bytesMax, Topics = [new() { TopicId = stray.TopicId, Partitions = [wanted] }] };
        try
        {
            var response = cluster.Partitions.CallAsync(stray.Broker, request).GetAwaiter().GetResult();
            if (response.ThrottleTimeMs > 0) Thread.Sleep(response.ThrottleTimeMs);
            FetchDeletedResponse.PartitionResult result = response.Topics[0].Partitions[0];
            return result.ErrorCode switch
            {
                ErrorCode.None => new(MemoryMarshal.AsMemory(result.Records.GetValueOrDefault())),
                ErrorCode.CorruptMessage => new() { DamageEnd = result.DamageEndOffset },
                ErrorCode.UnknownTopicId => Failed("It has expired, or has been discarded."),
                _ => Failed(cluster.Explain(result.ErrorCode, result.ErrorMessage, $"READ on the topic {stray.Name.Topic}")),
            };
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return Failed(cause.Message);
        }

        StrayRead Failed(string cause) => new() { Failure = $"{stray.Location} cannot be read. {cause}" };
    }

    private static StrayReplica ToStray(int broker, LogData log) => new(
        broker, log.Id, new(log.Topic, log.PartitionIndex), log.TopicId, new(log.LogStartOffset, log.EndOffset), log.LastEpoch)
    {
        Path = log.Path,
        Bytes = log.SizeBytes,
        IsTruncatedEnd = log.IsTruncatedEnd,
        DeadlineMs = log.DeadlineMs < 0 ? null : log.DeadlineMs,
        Failure = log.ErrorCode == ErrorCode.None ? null : log.ErrorMessage ?? log.ErrorCode.Text(),
    };

    /// <summary>The responses up to the one that is not partial.</summary>
    private IEnumerable<DescribeStraysResponse> Call(int broker, DescribeStraysRequest request)
    {
        if (!cluster.Admin.Retry("apiVersions", () => cluster.Admin.Broker(broker).Serves(ApiKey.DescribeStrays)))
        {
            throw new ToolFailure($"Broker {broker} runs Apache Kafka, which cannot read stray logs. Upgrade it.");
        }

        for (bool isPartial = true; isPartial; report.Pause(0))
        {
            DescribeStraysResponse response = cluster.Needing(
                "ALTER on the cluster",
                () => cluster.Admin.CallBroker(
                    "describeStrays", broker, request, static response => (response.ErrorCode, response.ErrorMessage)));
            isPartial = response.IsPartial;
            if (isPartial) report.Warn($"Broker {broker} has many stray logs, and is still working on them.");
            yield return response;
        }
    }
}
