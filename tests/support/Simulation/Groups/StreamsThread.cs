using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Protocol.Messages;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupHeartbeatRequest;

namespace KafkaCompatBroker.Simulation.Groups;

/// <summary>
/// A member of the streams group "g" that counts the records of the topic "in". Like Kafka Streams, it sends its tasks only when they have
/// changed, a response was lost, or the coordinator has changed.
/// </summary>
internal sealed class StreamsThread(ConsumerRun run, string memberId, string processId)
{
    private StreamsGroupHeartbeatResponse? _lastResponse;
    private GroupShard? _coordinator;
    private bool _hasNews;

    public string MemberId => memberId;

    public string ProcessId => processId;

    public string? InstanceId { get; init; }

    /// <summary>Its client tag "zone".</summary>
    public string Zone { get; init; } = "";

    /// <summary>One subtopology that regroups the records, and one with state.</summary>
    public Subtopology[] Topology { get; init; } =
    [
        new() { SubtopologyId = "0", SourceTopics = ["in"], RepartitionSinkTopics = ["keys"] },
        new()
        {
            SubtopologyId = "1", RepartitionSourceTopics = [new() { Name = "keys" }], StateChangelogTopics = [new() { Name = "log" }],
        },
    ];

    public int Epoch { get; private set; }

    /// <summary>What it processes now.</summary>
    public (string Part, int Partition)[] Active { get; private set; } = [];

    public (string Part, int Partition)[] Standby { get; private set; } = [];

    /// <summary>Sends a heartbeat, and creates the topics that the group asks for.</summary>
    public StreamsGroupHeartbeatResponse Beat(bool losesResponse = false)
    {
        // The protocol cannot keep a thread from starting a task when the response that revokes the task is lost.
        if (losesResponse) Reconcile();
        _hasNews |= _coordinator != run.Shard;
        _coordinator = run.Shard;
        StreamsGroupHeartbeatRequest request = Request(Epoch);
        if (_hasNews || Epoch == 0) (request.ActiveTasks, request.StandbyTasks, request.WarmupTasks) = (Ids(Active), Ids(Standby), []);
        if (Epoch == 0)
        {
            (request.ProcessId, request.RebalanceTimeoutMs, request.Topology) = (processId, 40_000, new() { Subtopologies = Topology });
            request.ClientTags = [new() { Key = "zone", Value = Zone }];
        }

        GroupReply<StreamsHeartbeatResult> reply = Send(request);
        StreamsGroupHeartbeatResponse response = reply.RequiredResponse.Response;
        _hasNews = losesResponse || reply.IsLost;
        if (_hasNews) return response;
        if (response.ErrorCode != ErrorCode.None) (Epoch, Active, Standby, _lastResponse) = (0, [], [], null);
        else (Epoch, _lastResponse) = (response.MemberEpoch, response.ActiveTasks is null ? _lastResponse : response);
        foreach (CreateTopicsRequest.CreatableTopic topic in reply.RequiredResponse.MissingTopics)
        {
            run.SetTopic(topic.Name, topic.NumPartitions);
        }

        return response;
    }

    /// <summary>Applies the last assignment that it received.</summary>
    public void Reconcile()
    {
        if (_lastResponse is not null)
        {
            (Active, Standby, _hasNews, _lastResponse) =
                (Tasks(_lastResponse.ActiveTasks!), Tasks(_lastResponse.StandbyTasks!), true, null);
        }
    }

    /// <summary>Leaves; a static member only for a while.</summary>
    public void Leave() => Send(Request(InstanceId is null ? -1 : -2));

    private static TaskIds[] Ids((string Part, int Partition)[] tasks) =>
        [.. tasks.Select(static task => new TaskIds { SubtopologyId = task.Part, Partitions = [task.Partition] })];

    private static (string, int)[] Tasks(StreamsGroupHeartbeatResponse.TaskIds[] ids) =>
        [.. ids.SelectMany(static part => part.Partitions, static (part, partition) => (part.SubtopologyId, partition))];

    private StreamsGroupHeartbeatRequest Request(int epoch) =>
        new() { GroupId = ConsumerRun.GroupId, MemberId = memberId, InstanceId = InstanceId, MemberEpoch = epoch };

    private GroupReply<StreamsHeartbeatResult> Send(StreamsGroupHeartbeatRequest request) => run.Shell.Call<StreamsHeartbeatResult>(
        (step, reply) => run.Shard.StreamsGroupHeartbeat(step, new("client", "/127.0.0.1", 1), request, reply));
}
