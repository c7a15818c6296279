using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>The replica of a partition on one broker.</summary>
internal readonly record struct ReplicaPlace(TopicPartition Partition, int Broker)
{
    public override string ToString() => $"{Partition}-{Broker}";
}

/// <summary>A reassignment file: the replicas of partitions and, where the plan names them, their log directories.</summary>
internal sealed record ReassignmentPlan(
    IReadOnlyList<KeyValuePair<TopicPartition, int[]>> Partitions, IReadOnlyDictionary<ReplicaPlace, string> Directories)
{
    private const string AnyDirectory = "any";

    /// <exception cref="ToolFailure">The file is not a valid reassignment file.</exception>
    public static ReassignmentPlan Read(string file)
    {
        IEnumerable<JsonElement> items =
            Json.ReadList(file, "partitions") ?? throw new ToolFailure("Partition reassignment list cannot be empty");
        List<KeyValuePair<TopicPartition, int[]>> partitions = [];
        Dictionary<ReplicaPlace, string> directories = [];
        foreach (JsonElement element in items)
        {
            TopicPartition partition = new(element.Field("topic").Text(), element.Field("partition").Int());
            int[] replicas = element.Field("replicas").Items().ToArray(static id => id.Int());
            string[] places = element.TryGetProperty("log_dirs", out JsonElement given)
                ? given.Items().ToArray(static place => place.Text())
                : replicas.ToArray(static _ => AnyDirectory);
            if (places.Length != replicas.Length)
            {
                throw new ToolFailure(
                    $"Size of replicas list [{string.Join(", ", replicas)}] is different from size of log dirs list "
                        + $"[{string.Join(", ", places)}] "
                    + $"for partition {partition}");
            }

            partitions.Add(new(partition, replicas));
            for (int i = 0; i < replicas.Length; i++)
            {
                if (places[i] != AnyDirectory) directories[new ReplicaPlace(partition, replicas[i])] = places[i];
            }
        }

        return new ReassignmentPlan(partitions, directories);
    }

    /// <exception cref="ToolFailure">It is empty or names something twice.</exception>
    public void RequireExecutable()
    {
        if (Partitions.Count == 0) throw new ToolFailure("Partition reassignment list cannot be empty");
        if (Partitions.Any(static assignment => assignment.Value.Length == 0))
        {
            throw new ToolFailure("Partition replica list cannot be empty");
        }

        TopicPartition[] repeated =
            Partitions.GroupBy(static assignment => assignment.Key).Where(static same => same.Count() > 1)
                .ToArray(static same => same.Key);
        if (repeated.Length > 0)
        {
            throw new ToolFailure($"Partition reassignment contains duplicate topic partitions: {string.Join(',', repeated)}");
        }

        string[] twice = Partitions.Where(static assignment => assignment.Value.Distinct().Count() < assignment.Value.Length)
            .ToArray(static assignment =>
                $"{assignment.Key} contains multiple entries for "
                + string.Join(
                    ',', assignment.Value.GroupBy(static id => id).Where(static id => id.Count() > 1).Select(static id => id.Key)));
        if (twice.Length > 0)
        {
            throw new ToolFailure($"Partition replica lists may not contain duplicate entries: {string.Join(". ", twice)}");
        }
    }

    /// <summary>The text of such a file, in order.</summary>
    public static string Write(IEnumerable<KeyValuePair<TopicPartition, int[]>> partitions,
        IReadOnlyDictionary<ReplicaPlace, string> directories)
    {
        IEnumerable<string> lines = InOrder(partitions).Select(assignment =>
        {
            IEnumerable<string> places = assignment.Value
                .Select(id => Json.Quote(directories.GetValueOrDefault(new ReplicaPlace(assignment.Key, id), AnyDirectory)));
            return $"{{\"topic\":{Json.Quote(assignment.Key.Topic)},\"partition\":{assignment.Key.Partition},"
                + $"\"replicas\":[{string.Join(',', assignment.Value)}],"
                + $"\"log_dirs\":[{string.Join(',', places)}]}}";
        });
        return $"{{\"version\":1,\"partitions\":[{string.Join(',', lines)}]}}";
    }

    public static IOrderedEnumerable<KeyValuePair<TopicPartition, T>> InOrder<T>(IEnumerable<KeyValuePair<TopicPartition, T>> partitions) =>
        partitions.OrderBy(static entry => entry.Key.Topic, StringComparer.Ordinal).ThenBy(static entry => entry.Key.Partition);
}
