using KafkaCompatBroker.Metadata.Configs;

namespace KafkaCompatBroker.Metadata.Tests.Configs;

/// <summary>
/// Which risk each change has, by what Kafka's documentation says of the property. The tests of the same name in Server.Tests check the law
/// against a real log, which cannot tell a needless question, the kind of a risk, or a loss that comes later.
/// </summary>
public sealed class ChangeRiskTests
{
    private const string Compacted = "cleanup.policy=compact";
    private const string Limited = "cleanup.policy=compact,delete retention.bytes=500";
    private const string Forever = "retention.ms=-1";

    /// <summary>Each change is also made in reverse. A risk is its kind, and then its limit if it has one.</summary>
    [Theory]
    [InlineData("", "retention.ms", "2000", "1000", "Age 1000", "")]
    [InlineData("", "retention.ms", "-1", "0", "Age", "")]
    [InlineData("", "retention.ms", "1000", "01000", "", "")]
    [InlineData("", "retention.bytes", "-1", "500", "Size 500", "")]
    [InlineData(Compacted, "retention.ms", "2000", "1000", "", "")]
    [InlineData("retention.ms=1000", "cleanup.policy", "compact", "delete", "Age 1000", "Compaction")]
    [InlineData(Forever, "cleanup.policy", "compact", "compact,delete", "", "")]
    [InlineData($"{Forever} retention.bytes=500", "cleanup.policy", "compact,delete", "delete", "Size 500", "Compaction")]
    [InlineData(Compacted, "min.compaction.lag.ms", "2000", "1000", "Compaction", "")]
    [InlineData(Compacted, "delete.retention.ms", "2000", "1000", "Tombstones", "")]
    [InlineData(Compacted, "max.compaction.lag.ms", "2000", "1000", "Sooner", "")]
    [InlineData(Compacted, "min.cleanable.dirty.ratio", "0.5", "0.4", "Sooner", "")]
    [InlineData(Limited, "min.compaction.lag.ms", "2000", "1000", "Compaction", "Size 500")]
    [InlineData(Limited, "delete.retention.ms", "2000", "1000", "Tombstones", "Size 500")]
    [InlineData(Limited, "max.compaction.lag.ms", "2000", "1000", "Sooner", "Size 500")]
    [InlineData(Limited, "min.cleanable.dirty.ratio", "0.5", "0.4", "Sooner", "Size 500")]
    [InlineData("retention.bytes=500", "delete.retention.ms", "2000", "1000", "", "")]
    [InlineData("", "segment.ms", "2000", "1000", "Sooner", "")]
    [InlineData(Compacted, "segment.bytes", "2097152", "1048576", "Sooner", "")]
    [InlineData($"{Forever} retention.bytes=500", "segment.index.bytes", "4096", "24", "Sooner", "")]
    [InlineData("", "internal.segment.bytes", "1000", "300", "Sooner", "")]
    [InlineData("", "segment.jitter.ms", "0", "1000", "Sooner", "")]
    [InlineData(Forever, "segment.ms", "2000", "1000", "", "")]
    [InlineData("", "remote.storage.enable", "true", "false", "Remote", "")]
    [InlineData("", "remote.log.delete.on.disable", "false", "true", "Remote", "")]
    [InlineData("remote.storage.enable=true", "remote.log.delete.on.disable", "false", "true", "", "")]
    [InlineData("", "min.insync.replicas", "2", "1", "Durability", "")]
    [InlineData("", "unclean.leader.election.enable", "false", "true", "Durability", "")]
    [InlineData("", "flush.messages", "1", "2", "Durability", "")]
    [InlineData("", "flush.ms", "1", "2", "Durability", "")]
    [InlineData("", "message.timestamp.type", "Unusable", "CreateTime", "Sooner", "")]
    [InlineData("", "message.timestamp.type", "LogAppendTime", "CreateTime", "", "")]
    [InlineData("message.timestamp.type=Unusable", "retention.ms", "2000", "1000", "Age 1000", "")]
    [InlineData(Compacted, "min.cleanable.dirty.ratio", "0.5", "NaN", "Sooner", "Sooner")]
    [InlineData("cleanup.policy=unknown", "retention.ms", "2000", "1000", "Age 1000", "")]
    public void A_change_has_the_risk_of_its_direction(string others, string name, string before, string after, string risk, string back)
    {
        Assert.Equal((risk, back), (Find(before, after), Find(after, before)));

        string Find(string from, string to)
        {
            ChangeRisk[] risks = ChangeRisk.Find(ValuesOf($"{others} {name}={from}"), ValuesOf($"{others} {name}={to}"));
            Assert.All(risks, each => Assert.Equal(name, each.Property));
            return string.Join(", ", risks.Select(static each => $"{each.Kind} {each.Limit:#}".TrimEnd()));
        }
    }

    [Fact]
    public void Changes_that_offset_each_other_for_one_topic_are_still_risks_for_another()
    {
        Func<string, string?> before = ValuesOf(""), after = ValuesOf($"{Compacted} retention.ms=1000 flush.ms=1");

        Assert.DoesNotContain(new ChangeRisk("retention.ms", RiskKind.Age, 1000), ChangeRisk.Find(before, after));
        Assert.Contains(new("retention.ms", RiskKind.Age, 1000), ChangeRisk.FindForAnyTopic(before, after));
        Assert.Empty(ChangeRisk.FindForAnyTopic(before, ValuesOf("retention.ms=-1 flush.ms=1")));
    }

    [Fact]
    public void A_default_is_judged_without_the_other_defaults_since_a_topic_may_override_them() => Assert.Contains(
        new("retention.ms", RiskKind.Age, 1000),
        ChangeRisk.FindForAnyTopic(ValuesOf(Compacted), ValuesOf($"{Compacted} retention.ms=1000")));

    [Fact]
    public void Only_a_risk_of_durability_or_availability_deletes_nothing() => Assert.All(Enum.GetValues<RiskKind>(), static kind =>
        Assert.Equal(
            kind == RiskKind.Durability ? (false, "weakens durability")
            : kind == RiskKind.Availability ? (false, "stops writes whenever one of its brokers restarts") : (true, "can delete records"),
            (new ChangeRisk("", kind).Deletes, new ChangeRisk("", kind).Effect)));

    [Theory]
    [InlineData(3, 2, 2, RiskKind.Availability)]
    [InlineData(2, 1, 1, RiskKind.Availability)]
    [InlineData(4, 3, 2, RiskKind.Durability)]
    [InlineData(2, 2, 2, null)]
    [InlineData(1, 2, 2, null)]
    public void Fewer_replicas_are_a_risk_and_a_worse_one_if_none_is_left_to_spare(int before, int after, int minInSync, RiskKind? kind) =>
        Assert.Equal(kind, ChangeRisk.OfReplicationFactor(before, after, minInSync)?.Kind);

    [Fact]
    public void Every_harmless_property_exists() => Assert.Empty(ChangeRisk.Harmless.Except(ConfigDefinitions.Topic.Names));

    // The resolver would replace an unusable value, which a front end sees as it was written.
    private static Func<string, string?> ValuesOf(string properties)
    {
        ConfigValues defaults = new ConfigResolver(new Dictionary<string, string>())
            .TopicValues(new Dictionary<string, string>(), DynamicBrokerConfigs.None);
        Dictionary<string, string> own = properties.Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(static each => each.Split('=')).ToDictionary(static pair => pair[0], static pair => pair[1]);
        return name => own.GetValueOrDefault(name) ?? defaults.Printed(name);
    }
}
