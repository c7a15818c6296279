using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Groups.Streams;

/// <summary>A topology resolved against the cluster's topics: its tasks, or why there can be none yet.</summary>
/// <param name="Parts">The subtopologies in the order of their ids; empty while a topic that the application reads is missing.</param>
/// <param name="Missing">Internal topics that must be created for the application.</param>
/// <param name="Problem">Why there are no tasks; null when the application can run.</param>
internal sealed record ResolvedTopology(
    IReadOnlyDictionary<string, ResolvedSubtopology> Parts, IReadOnlyList<CreateTopicsRequest.CreatableTopic> Missing,
    TopologyProblem? Problem)
{
    public bool IsReady => Problem is null;

    public static ResolvedTopology Failed(StreamsStatus status, string detail, bool isPermanent = false) =>
        new(new Dictionary<string, ResolvedSubtopology>(), [], new TopologyProblem(status, detail, isPermanent));
}

/// <summary>A subtopology in a cluster.</summary>
/// <param name="TaskCount">One task per partition of its source topic with the most partitions.</param>
/// <param name="IsStateful">True when its tasks have state for which standby replicas can be kept.</param>
/// <param name="InternalPartitions">Partition counts of its internal topics.</param>
internal sealed record ResolvedSubtopology(int TaskCount, bool IsStateful, IReadOnlyDictionary<string, int> InternalPartitions);

/// <summary>Why an application cannot run, either permanently or until topics change.</summary>
internal sealed record TopologyProblem(StreamsStatus Status, string Detail, bool IsPermanent = false);
