using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.DescribeDeletedResponse;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>Shows topics that are being copied, and deleted topics that can be restored.</summary>
internal static class CopyCalls
{
    // The newest; kafka-broker restore --deleted lists all.
    private const int DeletedRowsMax = 100;

    /// <summary>The source of a topic that the user may describe; null unless it is being copied.</summary>
    public static JsonObject? SourceOf(MetadataImage image, Uuid topicId) => image.MirrorNoteOf(topicId) is not { IsStopped: false } note
        ? null
        : new()
        {
            ["kind"] = $"{note.Source.Kind}",
            ["cluster"] = note.Source.ClusterId,
            ["topic"] = note.Source.Topic,
            ["completeAt"] = note.CompleteAtMs < 0 ? null : note.CompleteAtMs,
        };

    /// <summary>Those that the user may restore. Without Alter on the cluster no broker is asked, so none logs a refusal.</summary>
    public static async Task<JsonObject> ListDeletedAsync(ConsoleCall call)
    {
        MetadataImage image = call.Node.Image;
        bool mayList = (await call.Link.FindAuthorizedOperationsAsync().WithoutHostPool()).Has(AclOperation.Alter);
        IEnumerable<int> brokers = mayList ? image.Brokers.Keys.Where(image.IsAlive).Except(image.ForeignNodes()) : [];
        DescribeDeletedResponse?[] responses = await Task.WhenAll(
            brokers.Select(id => call.Link.TrySendAsync(new DescribeDeletedRequest(), id))).WithoutHostPool();
        return new()
        {
            ["rows"] = responses.SelectMany(static response => response?.Topics ?? [])
                .Where(static topic => topic.ErrorCode == ErrorCode.None)
                .GroupBy(static topic => topic.TopicId)
                .OrderByDescending(static parts => parts.First().DeletedAtMs)
                .Take(DeletedRowsMax)
                .ToJson(Summarize),
        };
    }

    private static JsonObject Summarize(IEnumerable<TopicData> parts)
    {
        var partitions = parts.SelectMany(static part => part.Replicas).GroupBy(static replica => replica.PartitionIndex).ToArray();
        return new()
        {
            ["name"] = parts.First().Name,
            ["deletedAt"] = parts.Min(static part => part.DeletedAtMs),
            ["deadline"] = parts.Min(static part => part.DeadlineMs),
            ["bytes"] = partitions.Sum(static replicas => replicas.Max(static replica => replica.SizeBytes)),
            ["partitions"] = parts.First().PartitionCount,
            ["keptPartitions"] = partitions.Length,
        };
    }
}
