namespace KafkaCompatBroker.Suite.Clients;

/// <summary>Tests of KafkaCompatBroker.Compatibility.Tests that the suite runs against its target.</summary>
/// <param name="Client">The real client that they use.</param>
/// <param name="Feature">What they count for.</param>
/// <param name="Test">A class, or the beginning of a test's name. The longest match decides a test's feature.</param>
/// <param name="NeedsFolder">Whether the test assumes one node, or uses names without the prefix, or changes the cluster.</param>
internal sealed record ClientTest(string Client, string Feature, string Test, bool NeedsFolder = false)
{
    public const string Librdkafka = "Confluent.Kafka (librdkafka)";
    public const string Kcat = "kcat";
    public const string KafkaJs = "KafkaJS";
    public const string Python = "kafka-python";
    public const string Java = "Apache Kafka's Java clients";

    private const string Scenario = "Common_usage_scenarios_succeed(scenario: \"";

    public static IReadOnlyList<ClientTest> All { get; } =
    [
        new(Librdkafka, Checks.Feature.Producing, "ConfluentProducerTests."),
        new(Librdkafka, Checks.Feature.Compression, "ConfluentProducerTests.Compressed"),
        new(Librdkafka, Checks.Feature.Idempotence, "ConfluentProducerTests.An_idempotent"),
        new(Librdkafka, Checks.Feature.Topics, "ConfluentProducerTests.Producing_to_an_unknown_topic_creates_it", NeedsFolder: true),
        new(Librdkafka, Checks.Feature.Consuming, "ConfluentConsumerTests."),
        new(Librdkafka, Checks.Feature.Topics, "ConfluentAdminTests."),
        new(Librdkafka, Checks.Feature.Configs, "ConfluentAdminTests.Topic_configs"),
        new(Librdkafka, Checks.Feature.Cluster, "ConfluentAdminTests.The_newer_admin_calls_succeed", NeedsFolder: true),
        new(Librdkafka, Checks.Feature.ClassicGroups, "ConfluentGroupTests."),
        new(Librdkafka, Checks.Feature.Transactions, "ConfluentTransactionTests."),
        new(Kcat, Checks.Feature.Consuming, "KcatTests."),
        new(Kcat, Checks.Feature.Compression, "KcatTests.Produces_and_consumes_with_every_codec"),
        new(Kcat, Checks.Feature.Cluster, "KcatTests.Lists_brokers_topics_and_partitions", NeedsFolder: true),
        new(Kcat, Checks.Feature.ClassicGroups, "KcatTests.Reads_as_a_group_member"),
        new(KafkaJs, Checks.Feature.Consuming, "KafkaJsTests."),
        new(KafkaJs, Checks.Feature.ClassicGroups, $"KafkaJsTests.{Scenario}group"),
        new(KafkaJs, Checks.Feature.Transactions, $"KafkaJsTests.{Scenario}transactions"),
        new(KafkaJs, Checks.Feature.Topics, $"KafkaJsTests.{Scenario}admin"),
        new(Python, Checks.Feature.Consuming, "KafkaPythonTests."),
        new(Python, Checks.Feature.ClassicGroups, $"KafkaPythonTests.{Scenario}group"),
        new(Python, Checks.Feature.Topics, $"KafkaPythonTests.{Scenario}admin"),
        new(Java, Checks.Feature.Topics, "TopicToolTests.A_topic_is_created_listed_described_grown_and_deleted"),
        new(Java, Checks.Feature.Configs, "TopicToolTests.Configs_of_topics_and_brokers_are_described_and_altered", NeedsFolder: true),
        new(Java, Checks.Feature.Producing, "RecordToolTests.What_the_console_producer_writes_the_console_consumer_reads"),
        new(Java, Checks.Feature.Retention, "RecordToolTests.The_performance_tool_fills_a_topic_and_the_offset_tools_see_and_trim_it",
            NeedsFolder: true),
        new(Java, Checks.Feature.ClassicGroups, "GroupToolTests.Console_consumer_reads_everything_and_commits"),
        new(Java, Checks.Feature.Commits, "GroupToolTests.Offsets_are_reset_in_every_form_and_deleted"),
        new(Java, Checks.Feature.Transactions, "TransactionToolTests.Performance_test_commits_transactions"),
        new(Java, Checks.Feature.Cluster, "ClusterToolTests.The_cluster_and_its_quorum_describe_themselves", NeedsFolder: true),
        new(Java, Checks.Feature.ShareGroups, "ShareConsumerTests.Records_held_by_a_killed_consumer_are_redelivered_to_the_other",
            NeedsFolder: true),
        new(Java, Checks.Feature.Streams, "EngineTests.Streams_counts_words", NeedsFolder: true),
        new(Java, Checks.Feature.Connect, "EngineTests.Connect_copies_a_file_through_a_topic", NeedsFolder: true),
    ];

    /// <summary>What the test runner can select by: it knows classes and methods, but not arguments.</summary>
    public string Selector => $".{Test.Split('(')[0]}";

    public static ClientTest? Of(string testName) =>
        All.Where(test => testName.Contains($".{test.Test}", StringComparison.Ordinal)).MaxBy(test => test.Test.Length);

    /// <param name="testName">The name of a test with its class and its arguments.</param>
    /// <param name="outcome">How it ended.</param>
    /// <param name="detail">Why it failed or was skipped.</param>
    public Result ResultOf(string testName, Outcome outcome, string detail)
    {
        string name = testName[testName.IndexOf(Test, StringComparison.Ordinal)..].Split('.', 2)[1].Replace('_', ' ');
        bool usesNewGroups = name.Contains("protocol: Consumer", StringComparison.Ordinal)
            || name.Contains("protocol: \"consumer", StringComparison.Ordinal);
        string feature = usesNewGroups ? Checks.Feature.ConsumerGroups : Feature;
        return new(feature, name.Length > 0 ? name : Test, outcome, detail) { Client = Client };
    }
}
