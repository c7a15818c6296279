using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller.Tests;

public sealed class TopicRulesTests
{
    private const sbyte Set = 0;
    private const sbyte Delete = 1;
    private const sbyte Append = 2;

    private readonly ControllerFixture _cluster =
        new(brokers: 3, properties: [("policy.all.name", @"[a-z]+\.[a-z]+"), ("default.replication.factor", "1")]);

    public TopicRulesTests()
    {
        Assert.Null(Create("prod.old", partitions: 9, factor: 1, [("retention.ms", "-1")]));
        SetRule("policy.prod.topics", @"prod\..*");
        SetRule("policy.prod.require", "replication.factor>=2; partitions<=4; retention.ms<=700000000; cleanup.policy=delete|compact");
        SetRule("policy.prod.refuse", "delete, delete-records");
        SetRule("policy.prod.except", "User:admin");
        Assert.Null(Create("prod.orders", partitions: 2, factor: 2, []));
    }

    [Theory]
    [InlineData("Orders", 1, 2, null, null, "Rule 'all' requires a name that matches")]
    [InlineData("prod.a1", 1, 2, null, null, "Rule 'all' requires a name that matches")]
    [InlineData("prod.a", 1, -1, null, null, "'prod' requires replication.factor>=2, but topic 'prod.a' would have replication.factor=1")]
    [InlineData("prod.a", 5, 2, null, null, "partitions<=4, but topic 'prod.a' would have partitions=5")]
    [InlineData("prod.a", 4, 2, "retention.ms", "-1", "retention.ms=-1 (unlimited)")]
    [InlineData("prod.a", 4, 2, "retention.ms", "700000001", "retention.ms=700000001")]
    [InlineData("prod.a", 4, 2, "cleanup.policy", "compact,delete", "cleanup.policy=compact,delete")]
    public void A_topic_that_breaks_a_rule_is_not_created(string name, int count, short factor, string? config, string? value, string text)
    {
        (string, string)[] configs = config is null ? [] : [(config, value!)];
        Assert.Contains(text, Create(name, count, factor, configs, validateOnly: true));
        Assert.Contains(text, Create(name, count, factor, configs));
        Assert.Null(_cluster.Image.Topic(name));
    }

    [Fact]
    public void Other_topics_internal_topics_and_exempt_principals_are_not_restricted()
    {
        Assert.Null(Create("test.a", partitions: 50, factor: 1, []));
        Assert.Null(Create(TopicName.GroupMetadata, partitions: 50, factor: 1, []));
        Assert.Null(Create(RemoteLogRecords.Topic, partitions: 50, factor: 1, []));
        Assert.Null(_cluster.Controller.DecideFor(new("User", "admin"), () => Create("prod.a", partitions: 50, factor: 1, [])));
        Assert.NotNull(Create("prod.b", partitions: 50, factor: 1, []));
        Assert.Contains("'all'", _cluster.Controller.DecideFor(new("User", "admin"), () => Create("Other", partitions: 1, factor: 2, [])));
    }

    [Fact]
    public void A_change_is_judged_by_the_values_that_it_changes()
    {
        Assert.Equal(ErrorCode.None, Alter("prod.old", "segment.ms", Set, "100000"));
        Assert.Equal(ErrorCode.PolicyViolation, Alter("prod.old", "retention.ms", Set, "800000000"));
        Assert.Equal(ErrorCode.None, Alter("prod.old", "retention.ms", Set, "700000000"));
        Assert.Equal(ErrorCode.PolicyViolation, Alter("prod.orders", "cleanup.policy", Append, "compact"));
    }

    [Fact]
    public void Defaults_count_when_a_value_is_removed_and_when_they_change()
    {
        var inherited = _cluster.Alter(ConfigResource.AllBrokers, "log.retention.ms", Set, "-1");
        Assert.Contains("topic 'prod.orders' would have retention.ms=-1", inherited.ErrorMessage);
        Assert.Equal(ErrorCode.PolicyViolation, _cluster.Alter(ConfigResource.Broker(2), "log.retention.ms", Set, "-1").ErrorCode);

        Assert.Equal(ErrorCode.None, Alter("prod.orders", "retention.ms", Set, "1000"));
        SetRule("log.retention.ms", "-1");
        Assert.Equal(ErrorCode.PolicyViolation, Alter("prod.orders", "retention.ms", Delete, null));
        AlterConfigsRequest replace = new() { Resources = [new() { ResourceType = 2, ResourceName = "prod.orders" }] };
        Assert.Equal(ErrorCode.PolicyViolation, _cluster.Run(_cluster.Controller.AlterConfigs(replace)).Responses[0].ErrorCode);
    }

    [Fact]
    public void Partitions_and_replicas_stay_within_their_bounds()
    {
        Assert.Equal((ErrorCode.PolicyViolation, ErrorCode.None), (AddPartitions(5), AddPartitions(4)));
        Assert.Equal(ErrorCode.PolicyViolation, Reassign("prod.orders", 1));
        Assert.Equal(ErrorCode.None, Reassign("prod.orders", 1, 2, 3));
        Assert.Equal(ErrorCode.None, Reassign("prod.old", 3));

        ErrorCode AddPartitions(int count) => _cluster.Run(_cluster.Controller.CreatePartitions(
            new() { Topics = [new() { Name = "prod.orders", Count = count, Assignments = null }] })).Results[0].ErrorCode;

        ErrorCode Reassign(string topic, params int[] replicas) => _cluster.Run(_cluster.Controller.AlterPartitionReassignments(
            new() { Topics = [new() { Name = topic, Partitions = [new() { Replicas = replicas }] }] }))
            .Responses[0].Partitions[0].ErrorCode;
    }

    [Fact]
    public void A_protected_topic_is_deleted_neither_by_name_nor_by_id()
    {
        DeleteTopicsRequest byId = new() { Topics = [new() { Name = null, TopicId = _cluster.Image.Topic("prod.orders")!.Id }] };
        foreach (DeleteTopicsRequest request in (DeleteTopicsRequest[])[byId, new() { TopicNames = ["prod.orders"] }])
        {
            var result = Assert.Single(_cluster.Run(_cluster.Controller.DeleteTopics(request)).Responses);
            Assert.Equal("Rule 'prod' forbids deleting topic 'prod.orders'.", result.ErrorMessage);
        }

        _cluster.Run(_cluster.Controller.DecideFor(new("User", "admin"), () => _cluster.Controller.DeleteTopics(byId)));
        Assert.Null(_cluster.Image.Topic("prod.orders"));
    }

    [Theory]
    [InlineData("policy.a.name", "(")]
    [InlineData("policy.a.topics", "\"prod.*\"")]
    [InlineData("policy.a.topics", "orders,payments")]
    [InlineData("policy.a.name", "orders payments")]
    [InlineData("policy.a.topics", "*.orders")]
    [InlineData("policy.a.requires", "partitions<=1")]
    [InlineData("policy.name", "a")]
    [InlineData("policy.a.require", "partitions")]
    [InlineData("policy.a.require", "partitions<=many")]
    [InlineData("policy.a.require", "retention.msec<=1")]
    [InlineData("policy.a.require", "cleanup.policy<=delete")]
    [InlineData("policy.a.require", "cleanup.policy=remove")]
    [InlineData("policy.a.refuse", "create")]
    [InlineData("policy.a.except", "admin")]
    [InlineData("policy.a.except", "User:admin; Role:platform")]
    [InlineData("policy.a.except", "Group:*")]
    [InlineData("policy.a.except", "Group:a,Group:b")]
    public void An_invalid_rule_is_refused_when_it_is_set(string name, string value)
    {
        Assert.Contains(name, Assert.Single(BrokerConfigRules.CheckStatic(new Dictionary<string, string> { [name] = value })));
        Assert.Contains(name, _cluster.Alter(ConfigResource.AllBrokers, name, Set, value).ErrorMessage);
    }

    [Fact]
    public void An_invalid_rule_that_Apache_Kafka_stored_is_reported_and_the_others_hold()
    {
        _cluster.Commit([new ConfigRecord { ResourceType = 4, ResourceName = "", Name = "policy.bad.topics", Value = "(" }]);
        TopicRules rules = TopicRules.None.Update(new(new Dictionary<string, string>()), _cluster.Image);
        Assert.Contains("'bad' is invalid", Assert.Single(rules.Warnings));
        Assert.NotNull(rules.CheckDeleteRecords("prod.orders", new("User", "ann")));
    }

    [Theory]
    [InlineData("except", "ann")]
    [InlineData("topics", "(")]
    [InlineData("refuse", "everything")]
    public void An_invalid_part_that_Apache_Kafka_stored_does_not_switch_its_rule_off(string part, string value)
    {
        _cluster.Commit([new ConfigRecord { ResourceType = 4, ResourceName = "", Name = $"policy.kept.{part}", Value = value }]);
        ConfigResolver file = new(new Dictionary<string, string> { ["policy.kept.refuse"] = "delete-records" });

        Assert.Contains("'kept'", TopicRules.None.Update(file, _cluster.Image).CheckDeleteRecords("other", new("User", "ann")));
    }

    [Theory]
    [InlineData("refuse", "delete-records", ErrorCode.PolicyViolation)]
    [InlineData("require", "retention.ms>=1000", ErrorCode.PolicyViolation)]
    [InlineData("require", "retention.bytes=-1", ErrorCode.PolicyViolation)]
    [InlineData("require", "retention.ms<=700000000", ErrorCode.None)]
    public void Tiering_stays_on_where_a_rule_protects_the_records(string property, string value, ErrorCode expected)
    {
        ControllerFixture cluster = new(
            brokers: 1, properties: [("remote.log.storage.system.enable", "true"), ($"policy.a.{property}", value)]);
        CreateTopicsRequest.CreatableTopicConfig[] configs =
            [new() { Name = "remote.storage.enable", Value = "true" }, new() { Name = "remote.log.delete.on.disable", Value = "true" }];
        cluster.Run(cluster.Controller.CreateTopics(
            new() { Topics = [new() { Name = "t", NumPartitions = 1, ReplicationFactor = 1, Configs = configs }] }));
        Assert.Equal(expected, cluster.Alter(ConfigResource.Topic("t"), "remote.storage.enable", Set, "false").ErrorCode);
        Assert.Equal(expected, cluster.Alter(ConfigResource.Topic("t"), "remote.storage.enable", Delete, null).ErrorCode);
    }

    [Fact]
    public void The_default_of_any_one_broker_counts_wherever_a_replica_would_inherit_it()
    {
        Assert.Null(Create("prod.single", partitions: 1, factor: 2, []));
        int spare = Enumerable.Range(1, 3).Except(_cluster.Image.Topic("prod.single")!.Partitions[0].Replicas).Single();
        Assert.Equal(ErrorCode.None, Alter("prod.orders", "retention.ms", Set, "1000"));
        _cluster.Commit([new ConfigRecord { ResourceType = 4, ResourceName = $"{spare}", Name = "log.retention.ms", Value = "-1" }]);

        Assert.Equal(ErrorCode.PolicyViolation, Alter("prod.orders", "retention.ms", Delete, null));
        Assert.Contains("retention.ms=-1", Create("prod.new", partitions: 1, factor: 2, []));
        var moved = _cluster.Run(_cluster.Controller.AlterPartitionReassignments(
            new() { Topics = [new() { Name = "prod.single", Partitions = [new() { Replicas = [1, 2, 3] }] }] }));
        Assert.Equal(ErrorCode.PolicyViolation, moved.Responses[0].Partitions[0].ErrorCode);
        var grown = _cluster.Run(_cluster.Controller.CreatePartitions(
            new() { Topics = [new() { Name = "prod.single", Count = 4, Assignments = null }] }));
        Assert.Equal(ErrorCode.PolicyViolation, grown.Results[0].ErrorCode);
    }

    [Theory]
    [InlineData(true, true)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    [InlineData(false, false)]
    public void Two_changes_in_one_request_do_not_break_a_rule_together(bool isIncremental, bool isTopicFirst)
    {
        Assert.Equal(ErrorCode.None, Alter("prod.orders", "retention.ms", Set, "1000"));
        AlterConfigsRequest.AlterConfigsResource[] replaced =
        [
            new() { ResourceType = 2, ResourceName = "prod.orders" },
            new() { ResourceType = 4, ResourceName = "", Configs = [new() { Name = "log.retention.ms", Value = "-1" }] },
        ];
        IncrementalAlterConfigsRequest.AlterConfigsResource[] changed =
        [
            new() { ResourceType = 2, ResourceName = "prod.orders", Configs = [new() { Name = "retention.ms", ConfigOperation = Delete }] },
            new() { ResourceType = 4, ResourceName = "", Configs = [new() { Name = "log.retention.ms", Value = "-1" }] },
        ];
        if (!isTopicFirst) Array.Reverse(replaced);
        if (!isTopicFirst) Array.Reverse(changed);
        IEnumerable<ErrorCode> errors = isIncremental
            ? _cluster.Run(_cluster.Controller.IncrementalAlterConfigs(new() { Resources = changed })).Responses
                .Select(one => one.ErrorCode)
            : _cluster.Run(_cluster.Controller.AlterConfigs(new() { Resources = replaced })).Responses.Select(one => one.ErrorCode);
        Assert.Equal([ErrorCode.None, ErrorCode.PolicyViolation], errors);
    }

    [Theory]
    [InlineData("compact", "delete", "retention.ms")]
    [InlineData("delete", "compact", "min.compaction.lag.ms")]
    public void A_new_cleanup_policy_does_not_put_a_forbidden_value_into_effect(string before, string after, string property)
    {
        SetRule("policy.prod.require", "");
        SetRule("log.cleanup.policy", before);
        Assert.Null(Create("test.a", partitions: 1, factor: 1, [(property, "10")]));
        SetRule("policy.idle.topics", "test.a");
        SetRule("policy.idle.require", $"{property}>=1000");

        Assert.Equal(ErrorCode.PolicyViolation, Alter("test.a", "cleanup.policy", Set, after));
        Assert.Contains($"{property}=10", _cluster.Alter(ConfigResource.AllBrokers, "log.cleanup.policy", Set, after).ErrorMessage);
        Assert.Equal(ErrorCode.None, Alter("test.a", property, Set, "1000"));
        Assert.Equal(ErrorCode.None, Alter("test.a", "cleanup.policy", Set, after));
    }

    [Fact]
    public void A_broker_finds_the_topic_that_its_own_file_makes_break_a_rule()
    {
        ConfigResolver file = new(new Dictionary<string, string> { ["log.retention.hours"] = "1000" });
        TopicRules rules = TopicRules.None.Update(file, _cluster.Image);
        Assert.Contains("'prod.orders' would have retention.ms=3600000000", rules.CheckBroker(_cluster.Image, file, 2));
        Assert.Equal(ErrorCode.None, Alter("prod.orders", "retention.ms", Set, "1000"));
        Assert.Null(rules.CheckBroker(_cluster.Image, file, 2));
    }

    [Fact]
    public void Local_retention_is_the_whole_retention_of_a_topic_that_is_not_tiered()
    {
        SetRule("policy.local.require", "local.retention.ms>=5000");
        Assert.Contains("ms=10.", Create("test.a", partitions: 1, factor: 1, [("local.retention.ms", "9000"), ("retention.ms", "10")]));
        Assert.Null(Create("test.a", partitions: 1, factor: 1, [("local.retention.ms", "-2")]));
        Assert.Equal(ErrorCode.None, Alter("prod.orders", "retention.ms", Set, "6000"));
        Assert.Contains("'test.a'", _cluster.Alter(ConfigResource.AllBrokers, "log.retention.ms", Set, "10").ErrorMessage);
    }

    [Theory]
    [InlineData("prod-*", true)]
    [InlineData(@"prod\.*", true)]
    [InlineData(@"prod\..*|\w*[a-z, ]*x{1,3}", false)]
    public void A_pattern_that_looks_like_a_glob_is_reported(string pattern, bool isReported)
    {
        SetRule("policy.a.topics", pattern);
        TopicRules rules = TopicRules.None.Update(new(new Dictionary<string, string>()), _cluster.Image);
        Assert.Equal(isReported, rules.Warnings.Any(static warning => warning.Contains("may match nothing", StringComparison.Ordinal)));
    }

    [Fact]
    public void A_rule_exempts_no_group_while_a_node_would_drop_the_rule_for_that() =>
        Assert.Contains("knows no groups", _cluster.Alter(ConfigResource.AllBrokers, "policy.prod.except", Set, "Group:a").ErrorMessage);

    private void SetRule(string name, string value) =>
        Assert.Equal(ErrorCode.None, _cluster.Alter(ConfigResource.AllBrokers, name, Set, value).ErrorCode);

    private ErrorCode Alter(string topic, string name, sbyte operation, string? value) =>
        _cluster.Alter(ConfigResource.Topic(topic), name, operation, value).ErrorCode;

    private string? Create(string name, int partitions, short factor, (string Name, string Value)[] configs, bool validateOnly = false)
    {
        CreateTopicsRequest.CreatableTopic topic = new()
        {
            Name = name,
            NumPartitions = partitions,
            ReplicationFactor = factor,
            Configs =
                [.. configs.Select(config => new CreateTopicsRequest.CreatableTopicConfig { Name = config.Name, Value = config.Value })],
        };
        var result = _cluster.Run(_cluster.Controller.CreateTopics(new() { Topics = [topic], ValidateOnly = validateOnly })).Topics[0];
        Assert.Equal(result.ErrorMessage is null ? ErrorCode.None : ErrorCode.PolicyViolation, result.ErrorCode);
        return result.ErrorMessage;
    }
}
