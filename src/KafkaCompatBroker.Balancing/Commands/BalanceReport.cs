using KafkaCompatBroker.Balancing.Control;
using KafkaCompatBroker.Balancing.Planning;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Balancing.Commands;

/// <summary>Builds the responses that show what moves, what would move, and what cannot.</summary>
public static class BalanceReport
{
    private const int SentencesMax = 100;

    public static DescribeBalanceResponse Describe(BalanceEngine engine, BalanceView view, DiskReports disks, QuorumState quorum)
    {
        bool isInUse = BalanceView.IsInUse(view.Image, view.Context.Resolver);
        BalancePlan plan = isInUse ? engine.Plan : BalancePlan.Empty;
        Move[] running = view.Running.ToArray(own => own.Move with { Bytes = MoveHistory.BytesLeft(own, disks) });
        Move[] left = [.. running, .. plan.Moves];
        return new DescribeBalanceResponse
        {
            Mode = view.Mode,
            IsPaused = view.IsPaused,
            IsBalancingOnce = view.IsOnce,
            ChangingTopics = NamesOf(view, view.Notes.RequestedFactors.Keys),
            PinnedTopics = NamesOf(view, view.Notes.PinnedTopics),
            MovesLeft = left.Length,
            BytesLeft = left.Sum(static move => move.Bytes),

            // Brokers receive in parallel, so the one with the most to receive decides.
            SecondsLeft = left.GroupBy(static move => move.To).Select(target =>
                target.Sum(static move => move.Bytes) / MoveThrottles.RateOf(view.Image, target.Key, engine.BytesPerSecond(view)))
                .DefaultIfEmpty().Max(),
            Obstacles = [.. Hints(view, isInUse ? engine.Waiting : null), .. Sentences(plan.Obstacles)],
            Nodes = new ClusterSurvey(view).Nodes.ToArray(node => DescribeNode(engine, view, quorum, node.Key, node.Value)),
            Moves = Array.ConvertAll(running, static move => new DescribeBalanceResponse.MoveData
            {
                Topic = move.Topic,
                PartitionIndex = move.Partition,
                Goal = (sbyte)move.Goal,
                SourceId = move.From,
                TargetId = move.To,
                BytesLeft = move.Bytes,
            }),
        };
    }

    public static BalanceProgress Progress(BalanceEngine engine, BalanceView view, DiskReports disks) => new(
        view.Running.Count(), view.Running.Count() + engine.Plan.Moves.Count,
        view.Running.Sum(own => MoveHistory.BytesLeft(own, disks)) + engine.Plan.Moves.Sum(static move => move.Bytes),
        engine.Plan.Obstacles.Count, engine.Brokers.Lost.Count);

    /// <summary>The result of a dry run: the final replicas of every partition that a plan changes.</summary>
    public static AlterBalanceResponse Preview(ClusterLoad load, BalancePlan plan)
    {
        Dictionary<string, TopicLoad> topics = load.Topics.ToDictionary(static topic => topic.Name);
        return new AlterBalanceResponse
        {
            Obstacles = Sentences(plan.Obstacles),
            BytesToCopy = plan.Moves.Sum(static move => move.Bytes),
            Partitions =
            [
                .. from move in plan.Moves
                   group move by (move.Topic, move.Partition) into steps
                   let before = topics[steps.Key.Topic].Partitions[steps.Key.Partition].Replicas
                   select new AlterBalanceResponse.PartitionData
                   {
                       Topic = steps.Key.Topic,
                       PartitionIndex = steps.Key.Partition,
                       Replicas = steps.Aggregate(before, static (replicas, step) => step.Apply(replicas)),
                   },
            ],
        };
    }

    internal static string[] Sentences(IEnumerable<Obstacle> obstacles) => [.. Obstacle.Describe(obstacles).Take(SentencesMax)];

    private static string[] NamesOf(BalanceView view, IEnumerable<Uuid> topicIds) =>
        [.. topicIds.Select(id => view.Image.Topic(id)!.Name).Order(StringComparer.Ordinal)];

    private static IEnumerable<string> Hints(BalanceView view, string? waiting)
    {
        if (view.IsPaused) yield return "No move starts: the balancer is paused. kafka-broker balance --resume ends that.";
        if (waiting is not null) yield return waiting;
        foreach (TopicImage topic in view.Repairs ? [] : view.Image.TopicsByName.Values)
        {
            int factor = Math.Min(LoadReader.ConfiguredFactor(view, topic.Name), view.Image.Brokers.Count);
            if (topic.Partitions[0].Replicas.Length >= factor) continue;
            yield return $"{topic.Name} has fewer than the configured {factor} replicas. kafka-broker balance adds them.";
        }
    }

    private static DescribeBalanceResponse.NodeData DescribeNode(
        BalanceEngine engine, BalanceView view, QuorumState quorum, int id, ClusterSurvey.NodeCounts counts)
    {
        BrokerImage? broker = view.Image.Brokers.GetValueOrDefault(id);
        NodeIntent intent = view.Image.IntentOf(id);
        string condition = broker is null ? "unregistered" : broker.IsActive ? "up" : !broker.IsFenced ? "stopping"
            : view.Repairs && engine.Brokers.Lost.Contains(id) ? "lost" : "down";
        string request = intent switch
        {
            NodeIntent.Maintenance or NodeIntent.Restart => ",maintenance",
            NodeIntent.Returning => ",returning",
            NodeIntent.Drain => counts.Replicas > 0 ? ",draining" : ",drained",
            NodeIntent.Decommission => ",decommissioning",
            _ => "",
        };
        return new DescribeBalanceResponse.NodeData
        {
            BrokerId = id,
            Rack = broker?.Rack,
            State = condition + request,
            Intent = (sbyte)intent,
            IsFenced = !view.Image.IsAlive(id),
            IsVoter = quorum.Voters.Contains(id),
            Replicas = counts.Replicas,
            Leaders = counts.Leaders,
            StopObstacle = view.Image.IsInMaintenance(id) && view.Image.IsAlive(id)
                ? new StopSafety(view.Image, view.MinInSync, quorum, id).FindObstacle()?.Reason : null,
        };
    }
}
