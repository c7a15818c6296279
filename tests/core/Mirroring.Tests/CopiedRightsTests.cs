using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Mirroring.Rules;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>Who may read while a mirror changes ACLs, on clusters with allow.everyone.if.no.acl.found.</summary>
public sealed class CopiedRightsTests
{
    private static readonly string[] Topics = ["a", "ab", "abc", "b", "c"];

    private static readonly string[][] Clients =
    [
        .. from user in (string[])["User:ann", "User:bob", "User:stranger"]
           from groups in (string[][])[[], ["Group:g"], ["Group:h"], ["Group:g", "Group:h"]]
           select (string[])[user, "User:*", .. groups],
    ];

    private static readonly Acl Read =
        new(AclResourceType.Topic, "a", AclPatternType.Literal, "User:ann", "*", AclOperation.Read, AclPermission.Allow);

    private static readonly Acl Alter = Read with { ResourceType = AclResourceType.Cluster, Operation = AclOperation.Alter };

    [Theory]
    [InlineData(".*")]
    [InlineData("User:.*")]
    [InlineData("Group:.*")]
    [InlineData("User:ann")]
    [InlineData("User:ann,Group:g")]
    public void Nobody_gains_a_right_and_what_the_chosen_acls_protect_ends_closed(string principals)
    {
        CopyFilter filter = new(new Dictionary<string, string> { ["acls.principals"] = principals });
        for (int seed = 0; seed < 1_000; seed++)
        {
            Random random = new(seed);
            Acl[] before = [.. Draw(random).Where(acl => filter.HasPrincipal(acl.Principal))];
            Acl[] source = [.. before.Where(_ => random.Next(2) == 0).Union(Draw(random))];
            string[] promoted = seed % 3 == 0 ? ["abc"] : [];
            bool isSourceOpen = seed % 5 < 3;
            bool refusesDenials = seed % 2 == 0;
            string history = $"seed {seed}: from {string.Join<Acl>("; ", before)} to {string.Join<Acl>("; ", source)}";
            List<Acl> ours = seed % 7 < 2 ? [Alter, .. before] : [.. before];
            foreach (Acl changed in Plan().SelectMany(static step => step.Acls))
            {
                if (!ours.Remove(changed)) ours.Add(changed);
                Assert.Empty(
                    from topic in Topics
                    from client in Clients
                    where MayRead(ours, client, topic) && !MayRead(before, client, topic)
                    where !MayRead(source, client, topic) || (!isSourceOpen && !source.Any(acl => acl.Concerns(topic)))
                    select $"{string.Join(' ', client)} reads {topic}, {history}");
            }

            Assert.True(Plan() is [], history);
            Assert.All(
                Topics.Except(promoted).Where(topic => source.Any(acl => filter.HasPrincipal(acl.Principal) && acl.Concerns(topic))),
                topic => Assert.True(ours.Exists(acl => acl.Concerns(topic)), history));

            AclStep[] Plan()
            {
                AclStep[] all = AclChanges.ForMirror(source, ours, filter);
                AclTopics topics = new() { Promoted = promoted, Live = [.. Topics.Except(promoted)] };
                AclStep[] steps = AclPlan.Decide(all, new(topics, ours, filter, static () => null)).Steps;
                steps = AclChanges.Withhold(refusesDenials ? AclChanges.GroupDenials(steps) : [], steps).Steps;
                return PlaceholderSteps.KeepClosed(steps, ours, isSourceOpen ? source : null);
            }
        }
    }

    /// <summary>A name with a * is a prefix. Null stands for a source on which everything is protected.</summary>
    [Theory]
    [InlineData("a*", "", null, "a*")]
    [InlineData("a*", "", "ab", "ab")]
    [InlineData("ab", "", "a*", "ab")]
    [InlineData("a*", "", "b", "")]
    [InlineData("ab", "a*", null, "")]
    public void A_placeholder_closes_no_more_than_a_removal_opens_and_the_source_protects(
        string removed, string added, string? protecting, string closed)
    {
        AclStep[] steps = PlaceholderSteps.KeepClosed(
            AclChanges.Steps(On(added), On(removed)), On(removed), protecting is null ? null : On(protecting));

        Assert.Equal(On(closed).Select(AclPlaceholders.For), AclChanges.Of(steps, isRemoval: false).Except(On(added)));

        static Acl[] On(string name) => name switch
        {
            "" => [],
            [.. var prefix, '*'] => [Read with { ResourceName = prefix, PatternType = AclPatternType.Prefixed }],
            _ => [Read with { ResourceName = name }],
        };
    }

    [Fact]
    public void A_closed_cluster_gets_every_change_except_the_placeholders()
    {
        AclStep[] steps = PlaceholderSteps.Without(AclChanges.Steps([Read, AclPlaceholders.ForTopic("b")], [Alter]));

        Assert.Equal([Read], AclChanges.Of(steps, isRemoval: false));
        Assert.Equal([Alter], AclChanges.Of(steps, isRemoval: true));
    }

    [Fact]
    public void A_mirror_keeps_the_rights_of_its_user_who_is_an_administrator_by_a_group()
    {
        Acl other = Read with { Principal = "User:bob" };
        Acl alter = Alter with { Principal = "Group:g" };

        Assert.Equal([Read], KeptOf([Read, other], [alter], new() { Live = Topics }, new("User:ann", new(["g"]), new([]))));
    }

    [Theory]
    [InlineData("Group:g", "User:ann")]
    [InlineData("User:ann", "Group:g")]
    public void A_user_of_a_promoted_topic_keeps_a_consumer_group_also_if_one_right_is_that_of_a_group(string ofTopic, string ofGroup)
    {
        Acl commit = Read with { ResourceType = AclResourceType.Group, Principal = ofGroup };
        Acl[] ours = [commit, Read with { Principal = ofTopic }];

        Assert.Equal([commit], KeptOf([commit], ours, new() { Promoted = ["a"] }));
    }

    private static IEnumerable<Acl> KeptOf(Acl[] revoked, Acl[] ours, AclTopics topics, Identity? own = null) =>
        AclPlan.Decide([new(IsRemoval: true, revoked)], new(topics, ours, new(new Dictionary<string, string>()), () => own))
            .Kept.Select(static kept => kept.Acl);

    private static bool MayRead(IEnumerable<Acl> acls, string[] client, string topic) => !acls.Any(acl => acl.Concerns(topic))
        || acls.Where(acl => acl.Concerns(topic) && client.Contains(acl.Principal) && acl.Operation != AclOperation.Write)
            .Select(static acl => acl.Permission).ToHashSet().SetEquals([AclPermission.Allow]);

    private static IEnumerable<Acl> Draw(Random random) => random.GetItems(["*", "a", "ab", "b"], random.Next(6)).Select(name => Read with
    {
        ResourceName = name,
        PatternType = name != "*" && random.Next(2) == 0 ? AclPatternType.Prefixed : AclPatternType.Literal,
        Principal = random.GetItems(["User:ann", "User:bob", "User:*", "Group:g", "Group:h"], 1)[0],
        Operation = random.GetItems([AclOperation.Read, AclOperation.Write, AclOperation.All], 1)[0],
        Permission = random.Next(3) == 0 ? AclPermission.Deny : AclPermission.Allow,
    }).Distinct();
}
