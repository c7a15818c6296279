using System.Net;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Tests.Security;

/// <summary>Who may do what, by a plain reference that looks at every ACL.</summary>
public sealed class GroupRightsTests
{
    // A user and a group have the same name.
    private static readonly string[] Groups = ["ann", "dev", "dev/x", "ops", "Ops", "*"];
    private static readonly string[] Principals = ["User:ann", "User:dev", "User:*", .. Groups.Select(static name => $"Group:{name}")];
    private static readonly string[] Names = ["a", "ab", "abc", "b"];
    private static readonly AclOperation[] Operations = [AclOperation.Read, AclOperation.Write, AclOperation.Describe, AclOperation.All];
    private static readonly ClientAddress Here = ClientAddress.Of(IPAddress.Loopback);

    [Fact]
    public void Decisions_are_those_of_the_reference_and_removing_a_group_never_adds_a_right()
    {
        int grantedByGroup = 0;
        for (int seed = 0; seed < 10_000; seed++)
        {
            Case drawn = Draw(new(seed), mayDenyGroups: false);
            bool isAllowed = drawn.Decide();
            Assert.True(isAllowed == drawn.Reference(), $"seed {seed}");
            foreach (string group in Groups)
            {
                Case fewer = drawn with { OfToken = [.. drawn.OfToken.Except([group])], Listed = [.. drawn.Listed.Except([group])] };
                Assert.True(isAllowed || !fewer.Decide(), $"seed {seed} without {group}");
            }

            if (isAllowed && !(drawn with { OfToken = [], Listed = [] }).Decide()) grantedByGroup++;
        }

        Assert.InRange(grantedByGroup, 1_000, 9_000);
    }

    [Fact]
    public void A_denial_for_a_group_that_exists_is_obeyed() => Assert.All(
        Enumerable.Range(0, 10_000).Select(static seed => Draw(new(seed), mayDenyGroups: true)),
        static drawn => Assert.Equal(drawn.Reference(), drawn.Decide()));

    [Fact]
    public void A_right_on_any_topic_is_one_on_some_topic()
    {
        string[] topics = [.. Names, .. Names.Select(static name => $"{name}z"), "z"];
        for (int seed = 0; seed < 10_000; seed++)
        {
            Case drawn = Draw(new(seed), mayDenyGroups: true) with { Operation = AclOperation.Write };
            Assert.True(topics.Any(topic => (drawn with { Topic = topic }).Reference()) == drawn.Decide(isForAny: true), $"seed {seed}");
        }
    }

    private static Case Draw(Random dice, bool mayDenyGroups)
    {
        T Any<T>(params T[] choices) => choices[dice.Next(choices.Length)];
        string[] SomeGroups() => Array.FindAll(Groups, _ => dice.Next(4) == 0);
        AccessControlEntryRecord Acl(string principal, bool isPrefixed) => new()
        {
            ResourceType = (sbyte)AclResourceType.Topic,
            ResourceName = isPrefixed ? Any(Names) : Any([.. Names, "*"]),
            PatternType = (sbyte)(isPrefixed ? AclPatternType.Prefixed : AclPatternType.Literal),
            Principal = principal,
            Host = Any("*", "*", "127.0.0.1", "127.0.0.2"),
            Operation = (sbyte)Any(Operations),
            PermissionType = (sbyte)(dice.Next(3) == 0 && (mayDenyGroups || principal[0] == 'U')
                ? AclPermission.Deny : AclPermission.Allow),
        };
        return new(
            [.. Enumerable.Range(0, dice.Next(25)).Select(_ => Acl(Any(Principals), Any(true, false)))], SomeGroups(), SomeGroups(),
            dice.Next(10) == 0 ? Any(Principals) : "User:root", Any(true, false), Any(Operations[..^1]), Any(Names));
    }

    private sealed record Case(
        AccessControlEntryRecord[] Acls, string[] OfToken, string[] Listed, string SuperUser, bool IsOpen, AclOperation Operation,
        string Topic)
    {
        private readonly AclIndex _index = Acls.Aggregate(AclIndex.Empty, static (index, acl) => index.Add(acl));

        public bool Reference()
        {
            string[] own = ["User:ann", .. OfToken.Concat(Listed).Select(static name => $"Group:{name}")];
            if (own.Contains(SuperUser)) return true;
            AccessControlEntryRecord[] onTopic = Array.FindAll(Acls, acl => acl.PatternType == (sbyte)AclPatternType.Prefixed
                ? Topic.StartsWith(acl.ResourceName, StringComparison.Ordinal) : acl.ResourceName == Topic || acl.ResourceName == "*");
            if (onTopic.Length == 0) return IsOpen;
            ILookup<AclPermission, AclOperation> given = onTopic
                .Where(acl => (acl.Principal == "User:*" || own.Contains(acl.Principal)) && acl.Host != "127.0.0.2")
                .ToLookup(static acl => (AclPermission)acl.PermissionType, static acl => (AclOperation)acl.Operation);
            return !given[AclPermission.Deny].Any(each => each == Operation || each == AclOperation.All)
                && given[AclPermission.Allow].Any(
                    each => each == Operation || each == AclOperation.All || Operation == AclOperation.Describe);
        }

        public bool Decide(bool isForAny = false)
        {
            AclAuthorizer rules = new(new HashSet<string> { SuperUser }, IsOpen)
            {
                Properties = Groups.ToDictionary(
                    static name => $"acl.group.{name}", name => Listed.Contains(name) ? "User:dev; User:ann" : "User:dev"),
            };
            Identity ann = rules.IdentityOf(MetadataImage.Empty, new(Principal.UserType, "ann") { Groups = new(OfToken) });
            return isForAny ? rules.IsAllowedForAnyResource(_index, ann, Here, Operation, AclResourceType.Topic)
                : rules.Decide(_index, ann, Here, Operation, AclResourceType.Topic, Topic).IsAllowed;
        }
    }
}
