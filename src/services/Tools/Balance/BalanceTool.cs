using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Balance;

/// <summary>kafka-broker balance: evens out the cluster once, or changes the replication factor of topics.</summary>
internal static class BalanceTool
{
    private const string Factor = "replication-factor";
    private const int DefaultDiskPercent = 80;

    public static CommandGroup Commands { get; } = new(
        "balance", "evens out replicas, disks and leaders once, whatever balance.mode is",
        [
            BalanceClient.Server, Option.Config, BalanceClient.NoWait, BalanceClient.Timeout,
            new("dry-run", null, "Changes nothing, and prints the plan as JSON for kafka-reassign-partitions.sh. Also for Apache Kafka."),
            Option.Json with { Help = "Requires --dry-run, and has no effect because the plan is always JSON." },
            new("topic", "PATTERN", "With --replication-factor: the topics, as names or regular expressions."),
            new(Factor, "NUMBER", "Changes the replication factor of the topics instead of evening out."),
            new("pause", null, "No new move starts until --resume. Moves in progress finish."),
            new("resume", null, "Ends --pause."),
            new("cancel", null, "Withdraws earlier balance commands, also for replication factors. Moves in progress finish."),
            new("adopt", "PATTERN", "Lets the balancer move topics that were placed by hand."),
            new("if-exists", null, "With --topic and --adopt: leaves out the names of a list that no topic has."),
            new("yes", null, "With --replication-factor: does not ask if a topic is left without a replica to spare."),
        ],
        Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        given.Exclude("cancel", "pause", "resume", "adopt", Factor, "dry-run");
        given.Exclude("pause", "resume", "adopt", Factor, "dry-run");
        given.Exclude("resume", "adopt", Factor, "dry-run");
        given.Exclude("adopt", Factor, "dry-run");
        if (given.Has(Option.Json.Name) && !given.Has("dry-run")) throw given.Missing("dry-run");
        if (given.Has("topic") != given.Has(Factor)) throw given.Missing(given.Has(Factor) ? "topic" : Factor);
        using BalanceClient client = new(context, given);
        if (given.Has("pause") || given.Has("resume"))
        {
            client.Alter(given.Has("pause") ? BalanceOperation.Pause : BalanceOperation.Resume, new());
            context.Say(given.Has("pause") ? "The balancer is paused. Moves in progress will finish." : "The balancer is not paused.");
        }
        else if (given.Has("cancel"))
        {
            client.Alter(BalanceOperation.Cancel, new());
            context.Say("Earlier balance commands are withdrawn. Moves in progress will finish.");
        }
        else if (given.Value("adopt") is { } pattern)
        {
            string[] topics = Topics(client, given, pattern);
            client.Alter(BalanceOperation.Adopt, new() { Topics = topics });
            context.Say($"The balancer may move {string.Join(", ", topics)}.");
        }
        else
        {
            Balance(context, client, given);
        }

        return 0;
    }

    private static void Balance(ToolContext context, BalanceClient client, GivenOptions given)
    {
        int? factor = given.Int(Factor);
        if (factor is < 1 or > short.MaxValue) throw given.Refuse("The replication factor must be between 1 and 32767");
        AlterBalanceRequest request = new()
        {
            Topics = factor is null ? [] : Topics(client, given, given.Required("topic")),
            ReplicationFactor = (short)(factor ?? 0),
            ValidateOnly = given.Has("dry-run"),
        };
        if (factor is not null && !request.ValidateOnly && !given.Has("yes"))
        {
            RiskReport.AskOrWarn(context, RiskReport.OfReplicationFactor(client.Cluster, request.Topics, factor.Value));
        }

        AlterBalanceResponse response = request.ValidateOnly && !client.HasBalancer() ? PlanHere(client, request)
            : client.Alter(factor is null
            ? BalanceOperation.BalanceOnce : BalanceOperation.ChangeReplicationFactor, request, needsSizes: true);
        if (request.ValidateOnly)
        {
            PrintPlan(context, response);
            return;
        }

        DescribeBalanceResponse? last = client.WaitFor(status =>
            (factor is null ? status.IsBalancingOnce : status.ChangingTopics.Intersect(request.Topics).Any())
                ? $"{BalanceClient.Progress(status)}." : null,
            "balance --cancel");
        if (last is null) return;
        if (factor is not null) RequireFactor(client, request.Topics, factor.Value);
        context.Say(factor is null
            ? "Nothing is left that the balancer can improve." : $"Replication factor {factor}: {string.Join(", ", request.Topics)}");
    }

    /// <summary>The request also disappears when somebody withdraws it.</summary>
    public static void RequireFactor(BalanceClient client, string[] topics, int factor)
    {
        // The broker may learn of the last move a moment after the controller.
        const int Attempts = 20;
        for (int attempt = 1; client.Cluster.Metadata("describeTopics", topics).Topics.Any(Differs); attempt++)
        {
            if (attempt == Attempts) throw new ToolFailure("Another command has withdrawn or changed this one before it had finished.");
            client.Pause("The command has ended.");
        }

        bool Differs(MetadataResponse.MetadataResponseTopic topic) =>
            topic.Partitions.Any(partition => partition.ReplicaNodes.Length != factor);
    }

    private static string[] Topics(BalanceClient client, GivenOptions given, string text)
    {
        TopicPattern pattern = new(text);
        List<string> names = given.Has("if-exists") ? pattern.FindIn(client.Cluster) : pattern.FindAllIn(client.Cluster);
        return names is [] ? throw new ToolFailure($"No topic matches {text}.") : [.. names];
    }

    /// <summary>Runs the planner in this process, for a cluster of Apache Kafka.</summary>
    private static AlterBalanceResponse PlanHere(BalanceClient client, AlterBalanceRequest request)
    {
        MetadataResponse metadata = client.Cluster.Metadata("describeTopics");
        DiskReports disks = new(client.ReadDisks());
        var moving = new Reassignment.ClusterMoves(client.Cluster).Ongoing();
        TopicLoad[] topics =
        [
            .. from topic in metadata.Topics.OrderBy(static topic => topic.Name, StringComparer.Ordinal)
               let isNamed = request.Topics.Contains(topic.Name)
               let partitions =
                   from partition in topic.Partitions.OrderBy(static partition => partition.PartitionIndex)
                   let bytes = disks.SizeOf(topic.Name!, partition.PartitionIndex, partition.ReplicaNodes)
                   select new PartitionLoad(partition.ReplicaNodes, partition.IsrNodes, bytes)
                   {
                       Obstacle = moving.ContainsKey(new(topic.Name!, partition.PartitionIndex)) ? ObstacleKind.ReassignedByOperator
                           : partition.LeaderId < 0 ? ObstacleKind.NoLeader : null,
                   }
               select new TopicLoad(topic.Name!, [.. partitions])
               {
                   ReplicasMin = isNamed ? request.ReplicationFactor : 0,
                   ReplicasMax = isNamed ? request.ReplicationFactor : int.MaxValue,
               },
        ];
        NodeLoad[] up =
            metadata.Brokers.ToArray(broker => new NodeLoad(broker.NodeId, broker.Rack, NodeCondition.Up, disks.DiskOf(broker.NodeId)));
        int[] down =
            [.. topics.SelectMany(static topic => topic.Partitions).SelectMany(static partition => partition.Replicas)
                .Except(up.Select(static node => node.Id))];
        if (down.Length > 0) throw new ToolFailure($"A plan needs all brokers, and these are down: {string.Join(", ", down)}");
        ClusterLoad load = new(up, topics, DefaultDiskPercent);
        BalanceGoal lastGoal = request.Topics.Length > 0 ? BalanceGoal.ReplicationFactor : BalanceGoal.EvenLeaders;
        return BalanceReport.Preview(load, BalancePlanner.Plan(load, lastGoal, isEveningOut: true));
    }

    // Standard output has only the JSON, so that it can be redirected into a file.
    private static void PrintPlan(ToolContext context, AlterBalanceResponse plan)
    {
        context.Error.WriteLine($"{plan.Partitions.Length} partitions would change, and {BalanceClient.Size(plan.BytesToCopy)} be copied.");
        foreach (string obstacle in plan.Obstacles) context.Error.WriteLine(obstacle);
        IEnumerable<string> partitions = plan.Partitions.Select(static partition =>
            $"\n{{\"topic\":{Json.Quote(partition.Topic)},\"partition\":{partition.PartitionIndex},"
            + $"\"replicas\":[{string.Join(',', partition.Replicas)}]}}");
        context.Out.WriteLine($$"""{"version":1,"partitions":[{{string.Join(',', partitions)}}]}""");
    }
}
