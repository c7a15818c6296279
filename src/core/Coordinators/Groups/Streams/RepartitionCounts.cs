using static KafkaCompatBroker.Protocol.Messages.StreamsGroupTopologyValue;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>
/// Partition counts of the repartition topics for which an application names none. Each rule takes the topics that it can size out of
/// <c>open</c> and puts them into <c>counts</c>; <c>countOf</c> knows those and all other topics.
/// </summary>
internal static class RepartitionCounts
{
    /// <summary>
    /// Kafka's rule, which must be matched because the topics outlive the broker. Kafka goes round the subtopologies; the first writer of a
    /// topic that has a source of known size decides, by the widest such source. A queue takes the place of the rounds, whose cost is
    /// quadratic.
    /// </summary>
    public static void ByFirstWriter(Subtopology[] parts, HashSet<string> open, Dictionary<string, int> counts, Func<string, int?> countOf)
    {
        ILookup<string, int> readers = Readers(parts);
        PriorityQueue<int, (int Round, int Index)> turns = new();
        for (int index = 0; index < parts.Length; index++)
        {
            if (parts[index].Sources().Any(topic => !open.Contains(topic))) turns.Enqueue(index, (0, index));
        }

        HashSet<int> visited = [];
        while (turns.TryDequeue(out int writer, out (int Round, int Index) turn))
        {
            if (!visited.Add(writer)) continue;
            int count = parts[writer].Sources().Where(topic => !open.Contains(topic)).Max(countOf) ?? 0;
            foreach (string sink in parts[writer].RepartitionSinkTopics.Where(open.Remove))
            {
                counts[sink] = count;
                foreach (int reader in readers[sink]) turns.Enqueue(reader, (reader > writer ? turn.Round : turn.Round + 1, reader));
            }
        }
    }

    /// <summary>The rule of earlier releases, whose topics must stay usable: the widest topic upstream decides.</summary>
    public static void ByWidestSource(Subtopology[] parts, HashSet<string> open, Dictionary<string, int> counts, Func<string, int?> countOf)
    {
        ILookup<string, int> readers = Readers(parts);
        HashSet<int> visited = [];

        // The widest topic lies on top: the first number that reaches a repartition topic is its greatest.
        Stack<string> counted = new(readers.Select(static read => read.Key).Where(topic => !open.Contains(topic)).OrderBy(countOf));
        while (counted.TryPop(out string? source))
        {
            foreach (string sink in readers[source].Where(visited.Add).SelectMany(index => parts[index].RepartitionSinkTopics))
            {
                if (!open.Remove(sink)) continue;
                counts[sink] = countOf(source) ?? 0;
                counted.Push(sink);
            }
        }
    }

    /// <summary>The order in which Kafka visits subtopologies: that of a java.util.HashMap with their ids as keys.</summary>
    public static Subtopology[] InKafkasOrder(Subtopology[] parts)
    {
        uint buckets = 16;
        while (parts.Length > buckets / 4 * 3) buckets *= 2;
        return [.. parts.OrderBy(part => BucketHash(part.SubtopologyId) % buckets)];

        static uint BucketHash(string id)
        {
            uint hash = id.Aggregate(0u, static (sum, letter) => unchecked((31 * sum) + letter));
            return hash ^ (hash >> 16);
        }
    }

    private static ILookup<string, int> Readers(Subtopology[] parts) =>
        parts.SelectMany(static (part, index) => part.Sources().Select(topic => (topic, index)))
            .ToLookup(static read => read.topic, static read => read.index, StringComparer.Ordinal);
}
