using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Comparing;

/// <summary>Compares what schema ids mean in the registries of both sides, unless the registry's topic is one of the copies.</summary>
internal static class SchemaComparison
{
    public static readonly TopicPartition Log = new(PointTopic.Schemas, 0);

    public static IEnumerable<Difference> Run(ComparedSource source, ICluster destination, CopiedTopic[] topics, CopyReport report)
    {
        if (source.Schemas is not var (schemas, read)) return [];
        if (topics.Any(static topic => topic.Note.Name == Log.Topic)) return [];
        ListedTopic? own = Array.Find(destination.Topics.List(), static topic => topic.Name == Log.Topic);
        if (own?.Id == schemas.Id) return [];

        // Only then is it certain that applications here rely on the source's ids.
        bool wasPromoted = destination.Mirrors.Describe().Topics.Any(note => note is { Name: PointTopic.Schemas, IsStopped: true }
            && MirrorTopics.IsOf(note, MirrorSourceKind.Cluster, source.Point.ClusterId, schemas));
        Dictionary<int, string> theirs = [];
        Dictionary<int, string> ours = [];
        string? failure = report.Attempt(() =>
        {
            theirs = Read(read);
            if (own is not null) ours = Read(offset => destination.Topics.Read(Log, offset));
        });
        if (failure is not null) return [new(wasPromoted, $"The schema ids cannot be compared. {failure}")];
        string wayOut = wasPromoted ? " If no record of these topics has such an id, mirror stop makes them writable." : "";
        return theirs.Keys.Where(id => ours.GetValueOrDefault(id) != theirs[id]).GroupBy(ours.ContainsKey).Select(ids => new Difference(
            wasPromoted,
            $"The source's schema ids {CopyReport.Some([.. ids])} {(ids.Key ? "mean other schemas" : "are unknown")} here.{wayOut}"));
    }

    private static Dictionary<int, string> Read(LogRead log)
    {
        Dictionary<int, string> schemas = [];
        foreach (var (id, hash) in new LogRecords(log).Read(0, static (_, record) => Parse(record.Value)).OfType<(int, string)>())
        {
            schemas[id] = hash;
        }

        return schemas;
    }

    /// <summary>The id and a hash of the schema; null for any other record of a registry, and for a schema in a named context.</summary>
    private static (int, string)? Parse(ReadOnlySpan<byte> value)
    {
        try
        {
            return !value.IsEmpty && JsonNode.Parse(value) is JsonObject fields && (string?)fields["subject"] is not [':', '.', ..]
                && (int?)fields["id"] is { } id && (string?)fields["schema"] is { } schema
                ? (id, Convert.ToBase64String(SHA256.HashData(Encoding.UTF8.GetBytes(schema)))) : null;
        }
        catch (Exception cause) when (cause is JsonException or InvalidOperationException or ArgumentException or FormatException)
        {
            return null;
        }
    }
}
