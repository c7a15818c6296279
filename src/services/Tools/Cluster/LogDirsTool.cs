using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Cluster;

/// <summary>kafka-log-dirs.sh: the replicas in the log directories of brokers, as two lines of text and one of JSON.</summary>
internal static class LogDirsTool
{
    public static readonly OptionTable Options = new(
        "This tool helps to query log directory usage on the specified brokers.",
        Option.Server,
        Option.Config,
        new("describe", null, "REQUIRED: describes the log directories."),
        new("topic-list", "A,B", "Only these topics."),
        new("broker-list", "1,2", "Only these brokers."));

    public static int Run(ToolContext context, string[] arguments)
    {
        GivenOptions given = Options.Parse(arguments);
        ToolConnection.RequireServer(context, given);
        if (!given.Has("describe")) throw given.Missing("describe");
        using ClusterClient client = ToolConnection.Connect(context, given, change: null);
        int[] existing = [.. client.Metadata("listNodes", []).Brokers.Select(static broker => broker.NodeId).Order()];
        int[] requested = given.Value("broker-list") is not { Length: > 0 } list ? existing
            : [.. list.Split(',', StringSplitOptions.TrimEntries).Select(text => int.TryParse(text, out int id) ? id
                : throw given.Refuse($"Cannot parse argument '{text}' of option broker-list")).Distinct().Order()];
        int[] missing = [.. requested.Except(existing)];
        if (missing.Length > 0)
        {
            throw new ToolFailure(
                $"ERROR: The given brokers do not exist from --broker-list: {string.Join(',', missing)}. Current existent brokers: "
                + string.Join(',', existing));
        }

        HashSet<string>? topics = given.Value("topic-list") is { Length: > 0 } names ? [.. names.Split(',')] : null;
        context.Out.WriteLine("Querying brokers for log directories information");
        context.Out.Flush();
        List<string> brokers = [];
        foreach (int broker in requested)
        {
            DescribeLogDirsResponse response = client.CallBroker(
                "describeLogDirs", broker, PartitionRequests.DescribeLogDirs(partitions: null),
                static response => (response.ErrorCode, null));
            string directories = string.Join(',', response.Results.Select(directory => Directory(directory, topics)));
            brokers.Add($"{{\"broker\":{broker},\"logDirs\":[{directories}]}}");
        }

        context.Out.WriteLine($"Received log directory information from brokers {string.Join(',', requested)}");
        context.Out.WriteLine($"{{\"brokers\":[{string.Join(',', brokers)}],\"version\":1}}");
        return 0;
    }

    private static string Directory(DescribeLogDirsResponse.DescribeLogDirsResult directory, HashSet<string>? topics)
    {
        IEnumerable<string> partitions = PartitionRequests.ReplicasIn(directory)
            .Where(replica => topics?.Contains(replica.Partition.Topic) ?? true)
            .InHashOrder(static replica => replica.Partition)
            .Select(static replica => $"{{\"partition\":{Json.Quote($"{replica.Partition}")},\"size\":{replica.Log.PartitionSize},"
                + $"\"offsetLag\":{replica.Log.OffsetLag},\"isFuture\":{JavaText.Of(replica.Log.IsFutureKey)}}}");
        string error = directory.ErrorCode == ErrorCode.None ? "null" : Json.Quote(KafkaErrors.ExceptionName(directory.ErrorCode));
        return $"{{\"partitions\":[{string.Join(',', partitions)}],\"error\":{error},\"logDir\":{Json.Quote(directory.LogDir)}}}";
    }
}
