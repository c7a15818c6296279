using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Tests;

public sealed class RuleTests
{
    [Theory]
    [InlineData(10, null, null, true)]
    [InlineData(10, null, 9, true)]
    [InlineData(10, null, 10, false)]
    [InlineData(10, null, 15, false)]
    [InlineData(10, 10, 15, false)]
    [InlineData(3, 10, 10, true)]
    public void An_offset_is_set_back_only_if_it_has_changed_at_the_source(int source, int? earlier, int? ours, bool isSet)
    {
        Assert.Equal(isSet, OffsetChanges.Plan(At(source), At(earlier), At(ours)).Length == 1);

        static GroupOffset[] At(int? offset) => offset is null ? [] : [new("orders", 0, offset.Value, "")];
    }

    [Fact]
    public void Denials_are_added_first_and_removed_last_for_the_named_principals_only()
    {
        Acl allow = new(AclResourceType.Topic, "a", AclPatternType.Literal, "User:app", "*", AclOperation.Read, AclPermission.Allow);
        Acl deny = allow with { Permission = AclPermission.Deny };
        Acl[] ours = [deny with { Host = "old" }, allow with { Host = "old" }, allow with { Principal = "User:admin" }];

        AclStep[] steps = AclChanges.ForMirror(
            [allow, deny, allow with { ResourceType = AclResourceType.Cluster }], ours, new(Properties("acls.principals=User:app.*")));

        Assert.Equal(
            [(false, deny), (false, allow), (true, ours[1]), (true, ours[0])], steps.Select(step => (step.IsRemoval, step.Acls.Single())));
        Assert.DoesNotContain(AclChanges.ForRestore([allow], ours), static step => step.IsRemoval);
    }

    [Theory]
    [InlineData("User:app.*", "User:app")]
    [InlineData("User:.*", "User:*")]
    public void A_denial_for_everyone_binds_the_named_principals_and_no_others(string principals, string denied)
    {
        Acl allow = new(AclResourceType.Topic, "*", AclPatternType.Literal, "User:app", "*", AclOperation.Read, AclPermission.Allow);
        Acl deny = allow with { ResourceName = "salaries", Principal = "User:*", Permission = AclPermission.Deny };
        CopyFilter filter = new(Properties($"acls.principals={principals}"));
        Acl[] copied = [deny with { Principal = denied }, allow];

        Assert.Equal(copied, AclChanges.ForMirror([allow, deny], [], filter).SelectMany(static step => step.Acls));
        Assert.Empty(AclChanges.ForMirror([allow, deny], copied, filter));
        Assert.True(Assert.Single(AclChanges.ForMirror([allow], copied, filter)).IsRemoval);
    }

    [Theory]
    [InlineData("User:*")]
    [InlineData("User:bob")]
    public void The_right_of_a_group_is_not_copied_without_a_denial_that_may_bind_a_member(string denied)
    {
        Acl all = new(AclResourceType.Topic, "*", AclPatternType.Literal, "Group:staff", "*", AclOperation.Read, AclPermission.Allow);
        Acl orders = all with { ResourceName = "orders" };
        Acl[] source = [all, orders, all with { ResourceName = "salaries", Principal = denied, Permission = AclPermission.Deny }];

        Assert.Equal([orders, AclPlaceholders.For(all)], AclChanges.Chosen(source, new(Properties("acls.principals=Group:.*"))));
        Assert.Equal(source, AclChanges.Chosen(source, new(Properties("acls.principals=.*"))));
    }

    [Fact]
    public void The_denial_of_a_group_holds_back_only_the_grants_that_it_may_limit()
    {
        Acl read = new(AclResourceType.Topic, "pay", AclPatternType.Literal, "User:app", "*", AclOperation.Read, AclPermission.Allow);
        Acl write = read with { Operation = AclOperation.Write };
        Acl[] source = [read, write, read with { Principal = "Group:temps", Permission = AclPermission.Deny }];
        AclStep[] steps = AclChanges.ForRestore(source, []);

        Assert.Equal([write, AclPlaceholders.For(read)], AclChanges.Chosen(source, new(Properties("acls.principals=User:app"))));
        Assert.Empty(PlaceholderSteps.KeepClosed(
            AclChanges.ForMirror(source, [read, write], new(Properties("acls.principals=User:app"))), [read, write], source));
        Assert.Equal([source[2], read], AclChanges.Withhold(AclChanges.GroupDenials(steps), steps).Withheld);
    }

    [Theory]
    [InlineData("", "_schemas", true)]
    [InlineData("", "__own", true)]
    [InlineData("", "__amazon_msk_canary", false)]
    [InlineData("", "__redpanda.connect.logs", false)]
    [InlineData("", "__remote_log_metadata", false)]
    [InlineData("topics.exclude=", "__amazon_msk_canary", true)]
    [InlineData("topics.exclude=", "__consumer_offsets", false)]
    [InlineData("topics.include=a{1,2}, b.*", "aa", true)]
    [InlineData("topics.include=a{1,2}, b.*", "ab", false)]
    public void Topics_are_chosen_by_their_whole_names(string property, string topic, bool isCopied) =>
        Assert.Equal(isCopied, new CopyFilter(Properties(property)).HasTopic(topic));

    [Theory]
    [InlineData("topics=orders")]
    [InlineData("groups.exclude=(")]
    public void A_property_that_cannot_be_obeyed_is_refused_by_name(string property) =>
        Assert.Contains(property.Split('=')[0], Assert.Throws<FormatException>(() => new CopyFilter(Properties(property))).Message);

    [Fact]
    public void A_mirror_follows_the_properties_that_are_not_about_its_cluster()
    {
        TopicProperties rules = new(new(Properties("topic.properties.exclude=retention.ms")), Properties("segment.ms=7"));
        var source = Properties("retention.ms=1", "segment.ms=2", "flush.ms=3", "local.retention.ms=3", "confluent.tier.enable=true");
        var ours = Properties("retention.ms=9", "local.retention.ms=2", "compression.type=lz4");

        Assert.Equal(
            new Dictionary<string, string?> { ["flush.ms"] = "3", ["segment.ms"] = "7", ["compression.type"] = null },
            rules.Changes(source, ours));
        Assert.Equal(["confluent.tier.enable", "local.retention.ms"], rules.LeftOut(source));
        Assert.False(rules.FollowsStart);
    }

    [Theory]
    [InlineData("2", null, "2")]
    [InlineData("3", "2", "3")]
    [InlineData("2", "3", "unchanged")]
    [InlineData(null, "2", "unchanged")]
    [InlineData("1", null, "unchanged")]
    public void A_mirror_raises_min_insync_replicas_and_never_lowers_it(string? source, string? ours, string change)
    {
        TopicProperties rules = new(new(Properties()), Properties());

        Assert.Equal(change, rules.Changes(With(source), With(ours)).GetValueOrDefault("min.insync.replicas", "unchanged"));

        static Dictionary<string, string> With(string? value) => value is null ? [] : Properties($"min.insync.replicas={value}");
    }

    [Theory]
    [InlineData("delete.retention.ms=-1", "9223372036854775807")]
    [InlineData("segment.ms=-1", "9223372036854775807")]
    [InlineData("retention.ms=-1", "-1")]
    [InlineData("segment.bytes=14", "1048576")]
    [InlineData("segment.bytes=18446744073709551615", "2147483647")]
    [InlineData("cleanup.policy=none", "")]
    [InlineData("compression.type=none", "uncompressed")]
    [InlineData("min.cleanable.dirty.ratio=-1", null)]
    public void A_value_of_another_product_becomes_the_nearest_that_is_allowed(string property, string? nearest)
    {
        TopicProperties rules = new(new(Properties()), Properties());

        Assert.Equal(nearest, rules.ForCopy(Properties(property)).Values.SingleOrDefault());
        Assert.Equal(nearest is null, rules.LeftOut(Properties(property)).Any());
    }

    [Fact]
    public void A_mirror_takes_no_right_from_an_administrator_or_from_the_user_of_a_promoted_topic()
    {
        Acl read = new(AclResourceType.Topic, "moved", AclPatternType.Prefixed, "User:app", "*", AclOperation.Read, AclPermission.Allow);
        Acl other = read with { ResourceName = "mirrored" };
        Acl own = other with { Principal = "User:mirror" };
        Acl[] ours =
        [
            read, other, own, read with { ResourceType = AclResourceType.Group },
            own with { ResourceType = AclResourceType.Cluster, Operation = AclOperation.Alter },
        ];

        AclClassifier classifier = new(new() { Promoted = ["moved-orders"] }, ours, new(Properties()), static () => null);
        AclStep[] planned = AclChanges.ForMirror([], ours, new(Properties("acls.principals=User:.*")));

        Assert.Equal([other], Assert.Single(AclPlan.Decide(planned, classifier).Steps).Acls);
    }

    private static Dictionary<string, string> Properties(params string[] pairs) =>
        pairs.Select(static pair => pair.Split('=', 2)).ToDictionary(static parts => parts[0], static parts => parts[^1]);
}
