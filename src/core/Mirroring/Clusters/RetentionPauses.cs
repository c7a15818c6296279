using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Mirroring.Clusters;

/// <summary>A restored topic has records that are older than its retention. Every copy and comparison of it must allow for that.</summary>
internal static class RetentionPauses
{
    /// <summary>The same topics with <see cref="PointTopic.PausedMs"/>.</summary>
    public static PointTopic[] Read(ICluster source, IReadOnlyList<PointTopic> topics)
    {
        if (topics.Count == 0 || !source.Mirrors.AreServed()) return [.. topics];
        Dictionary<string, long> pauses = source.Mirrors.Describe(topics.ToArray(static topic => topic.Name)).Topics
            .ToDictionary(static note => note.Name, static note => note.PausedMs);
        return topics.ToArray(topic => topic with { PausedMs = pauses.GetValueOrDefault(topic.Name) });
    }
}
