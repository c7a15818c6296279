using System.Text.RegularExpressions;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>The names of the topics that Kafka Streams creates for itself.</summary>
internal static partial class StreamsTopics
{
    public static bool IsInternal(string applicationId, string topic) =>
        topic.StartsWith($"{applicationId}-", StringComparison.Ordinal) && AfterId().IsMatch(topic.AsSpan(applicationId.Length + 1));

    // Those that end in -topic are of a foreign-key join, with and without a name.
    [GeneratedRegex("^(.+-(changelog|repartition|subscription-(registration|response)-topic)"
        + "|KTABLE-FK-JOIN-SUBSCRIPTION-(REGISTRATION|RESPONSE)-[0-9]+-topic)$")]
    private static partial Regex AfterId();
}
