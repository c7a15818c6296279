using KafkaCompatBroker.Coordinators.Groups;
using KafkaCompatBroker.Coordinators.Groups.Streams;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Simulation.Groups;
using static KafkaCompatBroker.Protocol.Messages.StreamsGroupHeartbeatRequest;

namespace KafkaCompatBroker.Coordinators.Tests.Groups;

public sealed class StreamsHeartbeatTests
{
    private readonly ConsumerRun _run = new(new GroupSettings
    {
        StreamsAssignmentIntervalMs = 0,
        StreamsInitialRebalanceDelayMs = 0,
        StreamsStandbyReplicas = 1,
        StreamsRackTags = ["zone"],
        StreamsKeepDescriptions = true,
    });

    public StreamsHeartbeatTests() => _run.SetTopic("in", 4);

    [Theory]
    [InlineData("0", 2)]
    [InlineData("9", 4)]
    [InlineData("10", 4)]
    [InlineData("11", 2)]
    public void A_new_repartition_topic_is_sized_by_the_writer_that_Kafka_visits_first(string narrowId, int partitions)
    {
        StreamsThread thread = TwoWriters(narrowId);

        Assert.Equal((sbyte)StreamsStatus.MissingInternalTopics, Assert.Single(thread.Beat().Status!).StatusCode);
        Assert.Equal(partitions, thread.Beat().ActiveTasks!.Single(static part => part.SubtopologyId == "3").Partitions.Length);
        Assert.Null(thread.Beat().ActiveTasks);
    }

    [Theory]
    [InlineData(2, true)]
    [InlineData(4, true)]
    [InlineData(3, false)]
    public void A_repartition_topic_that_Kafka_or_an_earlier_release_made_is_accepted(int partitions, bool isAccepted)
    {
        _run.SetTopic("a", partitions);
        _run.SetTopic("b", 4);

        StreamsGroupHeartbeatResponse response = TwoWriters("0").Beat();

        Assert.Equal(
            isAccepted ? [] : [(sbyte)StreamsStatus.IncorrectlyPartitionedTopics], response.Status!.Select(status => status.StatusCode));
    }

    [Theory]
    [InlineData("1", null, null, null)]
    [InlineData("1", "in", "unfilled", null)]
    [InlineData("1", null, "loop", "loop")]
    [InlineData("0", "in", null, null)]
    public void A_topology_that_can_never_run_creates_no_group(string id, string? source, string? from, string? sink)
    {
        StreamsThread thread = new(_run, "m", "p") { Topology = [Part("0", "in"), Part(id, source, from, sink)] };

        Assert.Equal(ErrorCode.StreamsInvalidTopology, thread.Beat().ErrorCode);
        Assert.Empty(_run.Shell.List());
    }

    [Theory]
    [InlineData("01 23", ErrorCode.None)]
    [InlineData("10 23", ErrorCode.None)]
    [InlineData("32 01", ErrorCode.None)]
    [InlineData("02 13", ErrorCode.InvalidRequest)]
    [InlineData("01", ErrorCode.InvalidRequest)]
    public void Members_may_list_copartitioned_topics_in_any_order(string groups, ErrorCode expected)
    {
        string[] topics = ["a", "b", "c", "d"];
        foreach (string topic in topics) _run.SetTopic(topic, 2);

        Assert.Equal((ErrorCode.None, expected), (Join("first", "01 23"), Join("second", groups)));

        ErrorCode Join(string memberId, string indexes)
        {
            CopartitionGroup[] joined =
                [.. indexes.Split(' ').Select(group => new CopartitionGroup { SourceTopics = [.. group.Select(at => (short)(at - '0'))] })];
            Subtopology part = new() { SubtopologyId = "0", SourceTopics = topics, CopartitionGroups = joined };
            return new StreamsThread(_run, memberId, memberId) { Topology = [part] }.Beat().ErrorCode;
        }
    }

    [Fact]
    public void A_standby_is_placed_in_another_zone_and_takes_over()
    {
        StreamsThread[] threads = [.. "xxyy".Select((zone, at) => new StreamsThread(_run, $"m{at}", $"p{at}") { Zone = $"{zone}" })];
        RunUntilStable(threads);
        Assert.All(threads.GroupBy(static thread => thread.Zone), static zone => Assert.Equal(
            [0, 1, 2, 3], zone.SelectMany(thread => thread.Active.Concat(thread.Standby)).Where(task => task.Part == "1")
                .Select(task => task.Partition).Order()));

        (string, int) orphan = threads[0].Active.Single(static task => task.Part == "1");
        StreamsThread keeper = threads.Single(thread => thread.Standby.Contains(orphan));
        threads[0].Leave();
        RunUntilStable(threads[1..]);
        Assert.Contains(orphan, keeper.Active);
    }

    [Theory]
    [InlineData(2, 6, true)]
    [InlineData(2, 18, false)]
    [InlineData(3, 18, true)]
    [InlineData(3, 18, false)]
    public void Each_subtopology_is_spread_over_the_members(int members, int clicks, bool startTogether)
    {
        StreamsThread[] threads = [.. Enumerable.Range(0, members)
            .Select(at => new StreamsThread(_run, $"m{at}", $"p{at}") { Topology = [Part("0", "clicks"), Part("1", "refunds")] })];

        // No task is assigned until the topics exist.
        if (startTogether) RunUntilStable(threads);
        _run.SetTopic("clicks", clicks);
        _run.SetTopic("refunds", 6);
        RunUntilStable(threads);

        Assert.All(threads, thread => Assert.Equal(6 / members, thread.Active.Count(static task => task.Part == "1")));
    }

    [Fact]
    public void A_member_describes_the_topology_once_for_each_coordinator()
    {
        StreamsThread thread = new(_run, "m", "p");
        Assert.True(thread.Beat().TopologyDescriptionRequired);
        Assert.Equal(ErrorCode.UnknownMemberId, Describe("stranger", nodeType: 1));
        Assert.Equal(ErrorCode.InvalidRequest, Describe("m", nodeType: 9));
        Assert.Equal(ErrorCode.None, Describe("m", nodeType: 1));
        Assert.Equal("source", _run.Call<StreamsGroupDescribeResponse.DescribedGroup>((step, reply) =>
            _run.Shard.StreamsGroupDescribe(step, "g", reply, withNodes: true))!.TopologyDescription!.Subtopologies[0].Nodes[0].Name);

        Assert.False(IsAskedLater());
        _run.Reload();
        Assert.True(IsAskedLater());

        bool IsAskedLater()
        {
            thread.Beat();
            _run.Advance(30_000);
            return thread.Beat().TopologyDescriptionRequired;
        }
    }

    [Fact]
    public void A_small_topology_cannot_request_unbounded_tasks()
    {
        _run.SetTopic("wide", 501);
        StreamsThread thread = new(_run, "m", "p") { Topology = [.. Enumerable.Range(0, 500).Select(id => Part($"{id}", "wide"))] };

        Assert.Equal(ErrorCode.StreamsInvalidTopology, thread.Beat().ErrorCode);
    }

    private StreamsThread TwoWriters(string narrowId)
    {
        _run.SetTopic("narrow", 2);
        return new(_run, "m", "p")
        {
            Topology =
                [Part(narrowId, "narrow", sink: "a"), Part("1", "in", sink: "b"), Part("2", from: "b", sink: "a"), Part("3", from: "a")],
        };
    }

    private static Subtopology Part(string id, string? source = null, string? from = null, string? sink = null) => new()
    {
        SubtopologyId = id,
        SourceTopics = source is null ? [] : [source],
        RepartitionSourceTopics = from is null ? [] : [new() { Name = from }],
        RepartitionSinkTopics = sink is null ? [] : [sink],
    };

    private static void RunUntilStable(StreamsThread[] threads)
    {
        foreach (StreamsThread thread in Enumerable.Repeat(threads, 6).SelectMany(static round => round))
        {
            thread.Beat();
            thread.Reconcile();
        }
    }

    private ErrorCode Describe(string memberId, sbyte nodeType) => _run.Call<StreamsGroupTopologyDescriptionUpdateResponse>((step, reply) =>
        _run.Shard.DescribeTopology(step, new()
        {
            GroupId = "g",
            MemberId = memberId,
            TopologyDescription = new() { Subtopologies = [new() { Nodes = [new() { Name = "source", NodeType = nodeType }] }] },
        }, reply))!.ErrorCode;
}
