using KafkaCompatBroker.ClusterFiles;
using KafkaCompatBroker.Copying.Clusters;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Applying;
using KafkaCompatBroker.Tools.Setup;
using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests.Applying;

/// <summary>A plan reads what its files name and no more, and keeps what was denied apart from what is absent.</summary>
public sealed class ClusterStateTests : IAsyncLifetime
{
    private const string Anonymous = "User:ANONYMOUS";

    private readonly ScratchDirectory _files = new();
    private CopiedCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, "log.retention.hours=1", "message.max.bytes=9000"]);
        await _cluster.Node.CreateTopicAsync("shop.orders", 2, ("retention.ms", "5"), ("max.message.bytes", "6"));
        await _cluster.Node.CreateTopicAsync("other");
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _files.Dispose();
    }

    [Theory]
    [InlineData(null, "other shop.orders", "other shop.orders", 1, 1)]
    [InlineData("{}", "", "", 0, 0)]
    [InlineData("topics: { shop.orders:, missing: }", "shop.orders", "shop.orders", 1, 0)]
    [InlineData("users: { ann: { produce: [other, missing, 'shop.orders*'] } }", "", "other", 1, 0)]
    [InlineData("owns: { topics: ['shop.*'] }", "", "other shop.orders", 1, 0)]
    [InlineData("{ owns: { topics: ['shop.*'] }, topics: { shop.orders: } }", "shop.orders", "other shop.orders", 1, 0)]
    [InlineData("quotas: [{ user: ann, request_percentage: 5 }]", "", "", 0, 1)]
    public async Task Only_what_the_files_need_is_read(string? file, string topics, string names, int acls, int quotas)
    {
        await AllowAsync("User:bob", AclOperation.Read, AclResourceType.Group, "billing");
        await _cluster.RunAsync("configs --alter --user bob --add-config request_percentage=7");
        await _cluster.UntilShownAsync("configs --describe --user bob", "request_percentage=7");

        ClusterState state = Read(file);

        Assert.Equal((topics, names), (string.Join(' ', state.Topics.Keys.Order()), string.Join(' ', state.Names.Order())));
        Assert.Equal((acls, quotas, false), (state.Acls!.Length, state.Quotas.Count, state.AreAclsDenied));
        Assert.Empty(state.Denied);
    }

    [Fact]
    public async Task An_empty_file_needs_no_request()
    {
        using ClusterAccess cluster = Connect(_cluster.Node);
        await _cluster.Node.Server.StopAsync();

        Assert.Empty(ClusterState.Read(cluster, Load("{}")).Names);
    }

    [Theory]
    [InlineData("topics: { shop.orders: }", "3600000")]
    [InlineData("topics: { shop.orders: { properties: { retention.ms: 7 } } }", InheritedValues.Unknown)]
    [InlineData(null, InheritedValues.Unknown)]
    public void A_topic_has_its_own_properties_and_the_inherited_ones_that_a_plan_may_need(string? file, string inherited)
    {
        ExistingTopic topic = Read(file).Topics["shop.orders"];

        Assert.Equal((2, 1, false, false), (topic.Partitions, topic.ReplicationFactor, topic.IsMoving, topic.IsMirrored));
        Assert.Equal(new() { ["retention.ms"] = "5", ["max.message.bytes"] = "6" }, topic.Own);
        Assert.Equal((inherited, "9000", null), (topic.Inherited["retention.ms"], topic.Inherited["max.message.bytes"], topic.Obstacle));
    }

    [Fact]
    public async Task Only_a_topic_that_is_being_mirrored_is_marked_so()
    {
        await using CopiedCluster source = await CopiedCluster.StartAsync();
        await source.Node.CreateTopicAsync("copied");
        string client = _files.Write("source", $"bootstrap.servers={source.Servers}");
        await using ToolRun mirror = new(_cluster.Line($"mirror run --source {client}"));

        await UntilAsync(() => Read(null).Topics.GetValueOrDefault("copied")?.IsMirrored == true);

        Dictionary<string, ExistingTopic> topics = Read(null).Topics;
        Assert.StartsWith("copied is being mirrored", topics["copied"].Obstacle);
        Assert.False(topics["other"].IsMirrored);
    }

    [Fact]
    public async Task What_was_denied_is_marked()
    {
        await AllowAsync("User:bob", AclOperation.Read, AclResourceType.Topic, "other");
        await AllowAsync(Anonymous, AclOperation.Describe, AclResourceType.Topic, "shop.orders");
        await AllowAsync(Anonymous, AclOperation.ClusterAction, AclResourceType.Cluster, "kafka-cluster");

        ClusterState state = Read("topics: { shop.orders:, other:, missing: }");

        Assert.Equal(["other"], state.Denied);
        Assert.Equal(["shop.orders"], state.Names);
        Assert.Contains("DESCRIBE_CONFIGS on the topic shop.orders", state.Topics["shop.orders"].Obstacle);
        Assert.Equal((true, 0), (state.AreAclsDenied, state.Acls!.Length));
        Assert.False(Read("{}").AreAclsDenied);
        Assert.Contains("DESCRIBE on the cluster", Assert.ThrowsAny<Exception>(() => Read("users: { ann: { produce: t } }")).Message);
    }

    [Fact]
    public async Task Without_an_authorizer_the_acls_are_absent_only_for_a_file_that_needs_them()
    {
        await using CopiedCluster open = await CopiedCluster.StartAsync();

        ClusterState topics = Read("topics: { t: }", open.Node);

        Assert.Equal((0, false), (topics.Acls!.Length, topics.AreAclsDenied));
        Assert.Null(Read("users: { ann: { produce: t } }", open.Node).Acls);
        Assert.Equal((false, null), (topics.MayBeOpen.Value, topics.Caller.Value));
    }

    [Fact]
    public async Task A_topic_that_is_moving_has_the_replication_factor_of_its_goal()
    {
        await using TestCluster nodes = await TestCluster.StartAsync(2);
        await nodes.CreateTopicAsync("moving", [[1], [1]]);
        await nodes.Brokers[1].Server.StopAsync();
        using TestClient client = await nodes.Brokers[0].ConnectAsync();

        await MoveAsync([2], factor: 1);
        await MoveAsync([1, 2], factor: null);

        async Task MoveAsync(int[] replicas, int? factor)
        {
            AlterPartitionReassignmentsRequest request = new()
            {
                Topics = [new() { Name = "moving", Partitions = [new() { Replicas = replicas }] }],
            };
            await client.CallAsync(request, 0);
            await nodes.UntilAgreedAsync();
            ExistingTopic topic = Read("topics: { moving: }", nodes.Brokers[0]).Topics["moving"];
            Assert.Equal((true, factor), (topic.IsMoving, topic.ReplicationFactor));
        }
    }

    [Theory]
    [InlineData(AclPatternType.Literal, 3, "")]
    [InlineData(AclPatternType.Prefixed, 3, ClusterState.AnyTopic)]
    [InlineData(AclPatternType.Prefixed, 246, "0.a")]
    public void The_probe_of_a_pattern_is_a_legal_name_that_it_matches(AclPatternType type, int length, string ending) =>
        Assert.Equal(new string('x', length) + ending, ClusterState.ProbeOf(Reading(AclResourceType.Topic, new string('x', length), type)));

    [Fact]
    public void Only_the_literal_name_of_a_topic_names_one() => Assert.Equal(["a"], ClusterState.TopicsOf(
    [
        Reading(AclResourceType.Topic, "a", AclPatternType.Literal), Reading(AclResourceType.Topic, "*", AclPatternType.Literal),
        Reading(AclResourceType.Topic, "b", AclPatternType.Prefixed), Reading(AclResourceType.Group, "c", AclPatternType.Literal),
    ]));

    [Theory]
    [InlineData("leader.replication.throttled.replicas", true)]
    [InlineData("retention.ms", false)]
    public void A_throttle_belongs_to_a_reassignment(string name, bool isThrottle) =>
        Assert.Equal(isThrottle, ExistingTopic.IsThrottle(name));

    private static Acl Reading(AclResourceType type, string name, AclPatternType pattern) =>
        new(type, name, pattern, Anonymous, "*", AclOperation.Read, AclPermission.Allow);

    private async Task AllowAsync(string principal, AclOperation operation, AclResourceType type, string name)
    {
        int before = _cluster.Node.Server.Metadata.Image.Acls.Count;
        await _cluster.Node.AllowAsync(principal, operation, type, name);
        await UntilAsync(() => _cluster.Node.Server.Metadata.Image.Acls.Count > before);
    }

    /// <param name="file">Null for an export.</param>
    /// <param name="node">By default that of the fixture.</param>
    private ClusterState Read(string? file, TestBroker? node = null)
    {
        using ClusterAccess cluster = Connect(node ?? _cluster.Node);
        return ClusterState.Read(cluster, file is null ? null : Load(file));
    }

    private ClusterFileSet? Load(string file)
    {
        List<FileError> errors = [];
        ClusterFileSet? files = ClusterFileSet.Load([_files.Write("cluster.yaml", file)], static _ => null, errors);
        Assert.Empty(errors);
        return files;
    }

    private static ClusterAccess Connect(TestBroker node) => new("the cluster", new([new("127.0.0.1", node.Port)]), [], registry: null);
}
