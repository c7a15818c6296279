using System.Text.Json;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Reassignment;

/// <summary>Where one replica lies, or should.</summary>
internal readonly record struct ReplicaPlace(TopicPartition Partition, int Broker)
{
    public override string ToString() => $"{Partition}-{Broker}";
}

/// <summary>A reassignment file: the replicas of partitions and, where a plan is so exact, their directories.</summary>
internal sealed record ReassignmentPlan(
    IReadOnlyList<KeyValuePair<TopicPartition, int[]>> Partitions, IReadOnlyDictionary<ReplicaPlace, string> Directories)
{
    private const string AnyDirectory = "any";

    /// <exception cref="ToolFailure">It is no such file.</exception>
    public static ReassignmentPlan Read(string file)
    {
        IEnumerable<JsonElement> items =
            Json.ReadList(file, "partitions") ?? throw new ToolFailure("Partition reassignment list cannot be empty");
        List<KeyValuePair<TopicPartition, int[]>> partitions = [];
        Dictionary<ReplicaPlace, string> directories = [];
        foreach (JsonElement one in items)
        {
            TopicPartition partition = new(one.Field("topic").Text(), one.Field("partition").Int());
            int[] replicas = [.. one.Field("replicas").Items().Select(static id => id.Int())];
            string[] places = one.TryGetProperty("log_dirs", out JsonElement given)
                ? [.. given.Items().Select(static place => place.Text())]
                : [.. replicas.Select(static _ => AnyDirectory)];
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
        if (Partitions.Any(static one => one.Value.Length == 0)) throw new ToolFailure("Partition replica list cannot be empty");
        TopicPartition[] repeated =
            [.. Partitions.GroupBy(static one => one.Key).Where(static one => one.Count() > 1).Select(static one => one.Key)];
        if (repeated.Length > 0)
            throw new ToolFailure($"Partition reassignment contains duplicate topic partitions: {string.Join(',', repeated)}");
        string[] twice =
        [
            .. Partitions.Where(static one => one.Value.Distinct().Count() < one.Value.Length).Select(static one =>
                $"{one.Key} contains multiple entries for "
                + string.Join(',', one.Value.GroupBy(static id => id).Where(static id => id.Count() > 1).Select(static id => id.Key))),
        ];
        if (twice.Length > 0)
            throw new ToolFailure($"Partition replica lists may not contain duplicate entries: {string.Join(". ", twice)}");
    }

    /// <summary>The text of such a file, in order.</summary>
    public static string Write(IEnumerable<KeyValuePair<TopicPartition, int[]>> partitions,
        IReadOnlyDictionary<ReplicaPlace, string> directories)
    {
        IEnumerable<string> lines = InOrder(partitions).Select(one =>
        {
            IEnumerable<string> places = one.Value
                .Select(id => Json.Quote(directories.GetValueOrDefault(new ReplicaPlace(one.Key, id), AnyDirectory)));
            return $"{{\"topic\":{Json.Quote(one.Key.Topic)},\"partition\":{one.Key.Partition},"
                + $"\"replicas\":[{string.Join(',', one.Value)}],"
                + $"\"log_dirs\":[{string.Join(',', places)}]}}";
        });
        return $"{{\"version\":1,\"partitions\":[{string.Join(',', lines)}]}}";
    }

    public static IOrderedEnumerable<KeyValuePair<TopicPartition, T>> InOrder<T>(IEnumerable<KeyValuePair<TopicPartition, T>> partitions) =>
        partitions.OrderBy(static one => one.Key.Topic, StringComparer.Ordinal).ThenBy(static one => one.Key.Partition);
}
