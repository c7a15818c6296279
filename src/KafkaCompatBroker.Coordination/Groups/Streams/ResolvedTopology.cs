using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Groups.Streams;

/// <summary>What a topology comes to in a cluster: tasks, or why there can be none yet.</summary>
/// <param name="Parts">The subtopologies in the order of their ids; empty while a topic that the application reads is missing.</param>
/// <param name="Missing">Topics that have to be made for the application.</param>
/// <param name="Problem">Why there are no tasks; null when the application can run.</param>
internal sealed record ResolvedTopology(
    IReadOnlyDictionary<string, ResolvedSubtopology> Parts, IReadOnlyList<CreateTopicsRequest.CreatableTopic> Missing,
    TopologyProblem? Problem)
{
    public bool IsReady => Problem is null;

    public static ResolvedTopology Failed(StreamsStatus status, string detail, bool isForGood = false) =>
        new(new Dictionary<string, ResolvedSubtopology>(), [], new TopologyProblem(status, detail, isForGood));
}

/// <summary>A subtopology in a cluster.</summary>
/// <param name="TaskCount">One task for each partition of its widest topic.</param>
/// <param name="IsStateful">True when its tasks have state that can be kept elsewhere, too.</param>
/// <param name="InternalPartitions">Partition counts of the topics that are made for it.</param>
internal sealed record ResolvedSubtopology(int TaskCount, bool IsStateful, IReadOnlyDictionary<string, int> InternalPartitions);

/// <summary>Why an application cannot run: for good, or until topics change.</summary>
internal sealed record TopologyProblem(StreamsStatus Status, string Detail, bool IsForGood = false);
