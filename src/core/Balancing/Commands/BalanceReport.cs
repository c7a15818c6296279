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
        SortedDictionary<int, ClusterSurvey.NodeCounts> brokers = new ClusterSurvey(view).Nodes;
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
            Obstacles = [.. Hints(view, isInUse ? engine.Waiting : null), .. HeldMoves(view), .. Sentences(plan.Obstacles)],
            Nodes = brokers.Keys.Union(view.Image.Controllers.Keys).Union(quorum.Voters).Order()
                .ToArray(id => DescribeNode(engine, view, quorum, id, brokers.GetValueOrDefault(id))),
            IsQuorumDynamic = quorum.IsDynamic,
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
            if (topic.Partitions[0].Replicas.Length >= factor || view.RequestedFactor(topic) is not null) continue;
            yield return $"{topic.Name} has fewer than the configured {factor} replicas. kafka-broker balance adds them.";
        }
    }

    private static IEnumerable<string> HeldMoves(BalanceView view) =>
        from own in view.Running
        let reason = own.Partition!.Leader == PartitionImage.NoLeader ? "there is no leader to copy from. Start a broker that has a replica"
            : own.Move.To != Move.NoBroker && !view.Image.IsActive(own.Move.To) ? $"broker {own.Move.To} is down. Start it" : null
        where reason is not null
        group own.Move.Topic by reason into alike
        select $"Moves of {StopSafety.Abridge([.. alike.Distinct()])} wait: {alike.Key}.";

    /// <param name="counts">Null for a node that is only a controller.</param>
    private static DescribeBalanceResponse.NodeData DescribeNode(
        BalanceEngine engine, BalanceView view, QuorumState quorum, int id, ClusterSurvey.NodeCounts? counts)
    {
        BrokerImage? broker = view.Image.Brokers.GetValueOrDefault(id);
        NodeIntent intent = view.Image.IntentOf(id);
        bool isUp = counts is null ? !quorum.IsSilent(id) : view.Image.IsAlive(id);
        string condition = counts is null ? (isUp ? "up" : "down")
            : broker is null ? "unregistered" : broker.IsActive ? "up" : !broker.IsFenced ? "stopping"
            : view.Repairs && engine.Brokers.Lost.Contains(id) ? "lost" : "down";
        string request = intent switch
        {
            NodeIntent.Maintenance or NodeIntent.Restart => ",maintenance",
            NodeIntent.Returning => ",returning",
            NodeIntent.Drain => counts?.Replicas > 0 ? ",draining" : ",drained",
            NodeIntent.Decommission => ",decommissioning",
            _ => "",
        };
        return new DescribeBalanceResponse.NodeData
        {
            BrokerId = id,
            Rack = broker?.Rack,
            State = condition + request,
            Intent = (sbyte)intent,
            IsFenced = !isUp,
            IsSilent = quorum.IsSilent(id),
            IsBroker = counts is not null,
            IsController = view.Image.Controllers.ContainsKey(id) || quorum.Voters.Contains(id),
            IsVoter = quorum.Voters.Contains(id) && (intent == NodeIntent.Decommission || !quorum.HasLostVote(id)),
            Replicas = counts?.Replicas ?? 0,
            Leaders = counts?.Leaders ?? 0,
            StopObstacle = view.Image.IsInMaintenance(id) && isUp
                ? new StopSafety(view.Image, view.MinInSync, quorum, id).FindObstacle()?.Reason : null,
        };
    }
}
