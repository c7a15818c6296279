using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-leader-election.sh: triggers preferred or unclean leader elections.</summary>
internal static class LeaderElectionTool
{
    private static readonly string[] Scopes = ["topic", "path-to-json-file", "all-topic-partitions"];

    public static readonly OptionTable Options = new(
        "This tool attempts to elect a new leader for a set of topic partitions.",
        Option.Server,
        Option.Config,
        new("admin.config", "FILE", "The former name of --command-config."),
        new("election-type", "TYPE", "REQUIRED: preferred, or unclean: a replica that is not in sync, where none is; records may be lost."),
        new("topic", "TOPIC", "With --partition: the topic."),
        new("partition", "NUMBER", "With --topic: the partition."),
        new("path-to-json-file", "FILE", "{\"partitions\": [{\"topic\": \"foo\", \"partition\": 1}]}"),
        new("all-topic-partitions", null, "All partitions."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        ToolConnection.RequireServer(context, given);
        string type = given.Required("election-type").ToUpperInvariant();
        if (type is not ("PREFERRED" or "UNCLEAN"))
        {
            throw given.Unreadable("election-type");
        }

        if (Scopes.Count(given.Has) != 1)
        {
            throw given.Refuse("One and only one of the following options is required: topic, all-topic-partitions, path-to-json-file");
        }

        if (given.Has("topic") != given.Has("partition"))
        {
            throw given.Refuse($"Missing required option(s): {(given.Has("topic") ? "partition" : "topic")}");
        }

        string fileOption = new RenamedOptions(context, given, RenamedOptions.Usual).Name("command-config", "admin.config");
        List<TopicPartition>? wanted = given.Value("path-to-json-file") is { } path ? Read(path)
            : given.Value("topic") is { } topic ? [new TopicPartition(topic, given.Int("partition")!.Value)] : null;
        string scope = wanted is null ? "all partitions" : wanted is [var only] ? $"{only}" : $"{wanted.Count} partitions";
        string change = $"elect {type.ToLowerInvariant()} leaders for {scope}";
        using ClusterClient client = ToolConnection.Connect(context, given, change, fileOption);
        ElectLeadersRequest request = PartitionRequests.ElectLeaders(wanted, isUnclean: type == "UNCLEAN");
        request.TimeoutMs = client.Settings.RequestTimeoutMs;
        try
        {
            return Print(context, type, client.Call("electLeaders", request, static response => (response.ErrorCode, null)));
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.ClusterAuthorizationFailed)
        {
            context.Out.WriteLine("Not authorized to perform leader election");
            throw;
        }
        catch (TimeoutException)
        {
            context.Out.WriteLine("Timeout waiting for election results");
            throw;
        }
    }

    private static int Print(ToolContext context, string type, ElectLeadersResponse response)
    {
        List<(TopicPartition Partition, ElectLeadersResponse.PartitionResultData Result)> results =
        [
            .. response.ReplicaElectionResults.SelectMany(static topic =>
                topic.PartitionResult.Select(partition => (new TopicPartition(topic.Topic, partition.PartitionId), partition))),
        ];
        string[] elected = Names(ErrorCode.None);
        string[] notNeeded = Names(ErrorCode.ElectionNotNeeded);
        if (elected.Length > 0)
        {
            context.Out.WriteLine($"Successfully completed leader election ({type}) for partitions {string.Join(", ", elected)}");
        }

        if (notNeeded.Length > 0) context.Out.WriteLine($"Valid replica already elected for partitions {string.Join(", ", notNeeded)}");
        int failed = 0;
        foreach ((TopicPartition partition, ElectLeadersResponse.PartitionResultData result) in results.InHashOrder(
            election => election.Partition))
        {
            if (result.ErrorCode is ErrorCode.None or ErrorCode.ElectionNotNeeded) continue;
            failed++;
            ServerErrorException error = new(result.ErrorCode, result.ErrorMessage);
            context.Out.WriteLine($"Error completing leader election ({type}) for partition: {partition}: {error.WithName}");
        }

        return failed == 0 ? 0 : throw new ToolFailure($"{failed} replica(s) could not be elected");

        string[] Names(ErrorCode code) =>
            results.Where(election => election.Result.ErrorCode == code).Select(static election => election.Partition).InHashOrder()
                .ToArray(static partition => partition.ToString());
    }

    private static List<TopicPartition> Read(string file)
    {
        List<TopicPartition> partitions =
            [.. Json.ReadFile(file).Field("partitions").Items()
                .Select(static element => new TopicPartition(element.Field("topic").Text(), element.Field("partition").Int()))];
        string[] repeated =
            partitions.GroupBy(static partition => partition).Where(static same => same.Count() > 1)
                .ToArray(static same => same.Key.ToString());
        return repeated.Length == 0 ? partitions
            : throw new ToolFailure($"Replica election data contains duplicate partitions: {string.Join(',', repeated)}");
    }
}
