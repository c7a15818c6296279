using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;

namespace KafkaCompatBroker.Metadata.Tests.Configs;

public sealed class StoredValuesTests
{
    private static readonly ConfigResolver Resolver = new(new Dictionary<string, string>
    {
        ["log.retention.hours"] = "1",
        ["log.retention.bytes"] = "1000",
        ["log.segment.bytes"] = "2000000",
    });

    [Theory]
    [InlineData(true, "retention.ms", "7 days")]
    [InlineData(true, "cleanup.policy", "Compact")]
    [InlineData(true, "delete.retention.ms", "-1")]
    [InlineData(false, "log.retention.ms", "0")]
    [InlineData(false, "log.retention.ms", "-1 day")]
    [InlineData(false, "log.retention.hours", "9999")]
    [InlineData(false, "log.cleanup.policy", "compacted")]
    public void A_topic_whose_retention_is_in_doubt_deletes_nothing(bool isOfTopic, string name, string value)
    {
        Dictionary<string, string> stored = new() { [name] = value };

        ConfigValues topic = isOfTopic ? Resolver.TopicValues(stored, DynamicBrokerConfigs.None)
            : Resolver.TopicValues(new Dictionary<string, string>(), DynamicBrokerConfigs.None with { OfCluster = stored });

        Assert.Equal((-1, -1), (topic.Get(TopicDefinitions.RetentionMs), topic.Get(TopicDefinitions.RetentionBytes)));
        Assert.Equal(long.MaxValue, topic.Get(TopicDefinitions.MinCompactionLagMs));
        Assert.StartsWith(
            name, Assert.Single(StoredValues.FindUnusable(isOfTopic ? ConfigResource.Topic("t") : ConfigResource.AllBrokers, stored)));
    }

    [Fact]
    public void Any_other_value_gives_way_to_the_next_source()
    {
        ConfigValues topic = Resolver.TopicValues(
            new Dictionary<string, string> { ["segment.bytes"] = "1000", ["retention.ms"] = "5" },
            DynamicBrokerConfigs.None with { OfBroker = new Dictionary<string, string> { ["log.retention.ms"] = "x" } });

        Assert.Equal((2_000_000, 5), (topic.Get(TopicDefinitions.SegmentBytes), topic.Get(TopicDefinitions.RetentionMs)));
    }

    [Fact]
    public void An_invalid_time_to_keep_deleted_topics_is_the_longest() => Assert.Equal(
        365 * 86_400_000L,
        OwnSettings.ValueOf(DeletionDefinitions.KeepMs, Resolver, new Dictionary<string, string> { ["delete.topic.keep.ms"] = "-1" }));

    [Fact]
    public void Every_property_with_a_type_is_named_but_no_secret()
    {
        Dictionary<string, string> stored =
            ConfigDefinitions.Broker.Definitions.ToDictionary(static each => each.Name, static each => each.IsSensitive ? "s3cret" : "x");

        string[] lines = [.. StoredValues.FindUnusable(ConfigResource.AllBrokers, stored)];

        Assert.DoesNotContain(lines, static line => line.Contains("s3cret", StringComparison.Ordinal));
        Assert.All(
            ConfigDefinitions.Broker.Definitions.Where(static each => each.Parse("x", out _) is not null),
            each => Assert.Contains(lines, line => line.StartsWith($"{each.Name} of all brokers", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("P1D", 86_400_000L)]
    [InlineData("p1dt1h1m1,5s", 90_061_500L)]
    [InlineData("-PT-1H+30M", 1_800_000L)]
    [InlineData("PT9223372036854775807S", long.MaxValue)]
    [InlineData("P99999999999999999999D", null)]
    [InlineData("P9223372036854775807D", null)]
    [InlineData("-PT1S", null)]
    [InlineData("P", null)]
    [InlineData("P1DT", null)]
    [InlineData("P1M", null)]
    [InlineData("PT\u0663S", null)]
    public void A_duration_is_read_as_Java_reads_it(string duration, long? expectedMs)
    {
        string text = $"by_duration:{duration}";

        Assert.Equal(expectedMs, OffsetResetDuration.MillisecondsOf(text));
        Assert.Equal(expectedMs is null, ConfigDefinitions.Group["share.auto.offset.reset"].Parse(text, out _) is not null);
    }
}
