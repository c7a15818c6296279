using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Strays;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Protocol.Messages.DescribeLogDirsRequest;

namespace KafkaCompatBroker.Tools.Mirrors.Strays;

/// <summary>Gathers what <see cref="StrayRoom"/> needs to know, anew for each decision.</summary>
/// <param name="cluster">The cluster.</param>
/// <param name="calls">Asks the brokers for their room.</param>
/// <param name="replicationFactor">Of --replication-factor.</param>
internal sealed class StraySpace(ClusterAccess cluster, StrayCalls calls, short? replicationFactor)
{
    private const string DefaultFactor = "default.replication.factor";

    private int? _defaultFactor;

    /// <summary>A sentence that says where the room for topics is lacking; null if it is not.</summary>
    public string? FindShortage(IReadOnlyList<StrayPlan> plans)
    {
        DescribeLogDirsRequest begun = new()
        {
            Topics = plans.Where(static plan => plan.Note is not null).ToArray(static plan => new DescribableLogDirTopic
            {
                Topic = plan.Note!.Name,
                Partitions = [.. Enumerable.Range(0, plan.Note.PartitionCount)],
            }),
        };
        BrokerRoom[] brokers = calls.Survey(topics: []).Directories.ToArray(each => new BrokerRoom(
            each.Key, [.. each.Value.Select(static directory => directory.SpareBytes).Where(static bytes => bytes >= 0)],
            begun.Topics.Length == 0 ? 0 : SizeOn(each.Key, begun)));
        TopicSize[] sizes = plans.ToArray(plan =>
            new TopicSize(plan.Partitions.ToArray(static log => log?.Bytes ?? 0), FactorOf(plan)) { Placement = PlacementOf(plan) });
        return StrayRoom.FindShortage(sizes, brokers) is not { } shortage ? null
            : $"The copy needs about {CopyReport.Size(shortage.NeededBytes)} on broker {shortage.Broker}, which has "
                + $"{CopyReport.Size(shortage.SpareBytes)} to spare.";
    }

    /// <summary>Beside its stray logs, a topic takes the room that discarding them gives back. Null if the controller places it.</summary>
    public int[][]? PlacementOf(StrayPlan plan) => replicationFactor is null ? plan.Topic.FindPlacement(FactorOf(plan)) : null;

    private int FactorOf(StrayPlan plan) =>
        replicationFactor ?? (plan.Topic.ReplicationFactor is > 1 and var copies ? copies : _defaultFactor ??= FindDefaultFactor());

    private long SizeOn(int broker, DescribeLogDirsRequest request) => cluster.Admin
        .CallBroker<DescribeLogDirsRequest, DescribeLogDirsResponse>("describeLogDirs", broker, request).Results
        .SelectMany(static directory => directory.Topics).SelectMany(static topic => topic.Partitions)
        .Sum(static partition => partition.PartitionSize);

    // A user who may not read the property is taken to have the usual three.
    private int FindDefaultFactor()
    {
        const int UsualFactor = 3;
        int[] brokers = cluster.Admin.Metadata("listNodes", []).Brokers.ToArray(static broker => broker.NodeId);
        return brokers.Length == 1 ? 1 : int.TryParse(
            cluster.Settings.Describe(ConfigResourceType.Broker, [$"{brokers[0]}"], static (name, _) => name == DefaultFactor)
                .Values.First().Properties.GetValueOrDefault(DefaultFactor),
            out int factor) ? factor : UsualFactor;
    }
}
