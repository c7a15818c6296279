using System.Net;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Tests.Security;

public sealed class AclAuthorizerTests
{
    private static readonly ClientAddress Here = ClientAddress.Of(IPAddress.Parse("10.1.2.3"));
    private static readonly AclAuthorizer Rules = new(new HashSet<string> { "User:root" }, allowsUnprotected: false);

    [Theory]
    [InlineData(AclOperation.Read, AclOperation.Describe, true)]
    [InlineData(AclOperation.Alter, AclOperation.Describe, true)]
    [InlineData(AclOperation.Create, AclOperation.Describe, false)]
    [InlineData(AclOperation.AlterConfigs, AclOperation.DescribeConfigs, true)]
    [InlineData(AclOperation.AlterConfigs, AclOperation.Describe, false)]
    [InlineData(AclOperation.Describe, AclOperation.Read, false)]
    [InlineData(AclOperation.All, AclOperation.ClusterAction, true)]
    public void An_allowed_operation_may_imply_others(AclOperation given, AclOperation asked, bool isAllowed) =>
        Assert.Equal(isAllowed, VerdictOf(Index(Acl(operation: given)), asked).IsAllowed);

    [Fact]
    public void A_denied_operation_implies_nothing()
    {
        AclIndex acls = Index(Acl(operation: AclOperation.All), Acl(operation: AclOperation.Read, permission: AclPermission.Deny));
        Assert.False(VerdictOf(acls, AclOperation.Read).IsAllowed);
        Assert.True(VerdictOf(acls, AclOperation.Describe).IsAllowed);
    }

    [Theory]
    [InlineData("*", "10.1.2.3", true)]
    [InlineData("10.1.2.3", "10.1.2.3", true)]
    [InlineData("10.1.2.3", "::ffff:10.1.2.3", true)]
    [InlineData("10.0.0.0/8", "10.1.2.3", true)]
    [InlineData("10.1.2.99/24", "10.1.2.3", true)]
    [InlineData("10.1.3.0/24", "10.1.2.3", false)]
    [InlineData("0.0.0.0/0", "2001:db8::1", false)]
    [InlineData("2001:db8::/32", "2001:db8::1", true)]
    [InlineData("0:0:0:0:0:0:0:1", "::1", true)]
    [InlineData("::1", "::1", true)]
    [InlineData("::1", "0.0.0.1", false)]
    [InlineData("2001:DB8::0001", "2001:db8::1", true)]
    [InlineData("2001:db8::1", "2001:db8::2", false)]
    [InlineData("::ffff:10.1.2.3", "10.1.2.3", true)]
    [InlineData("::ffff:010.1.2.3", "10.1.2.3", true)]
    [InlineData("::ffff:a01:203", "10.1.2.3", true)]
    [InlineData("010.001.2.3", "10.1.2.3", true)]
    [InlineData("010.1.2.3", "8.1.2.3", false)]
    [InlineData("fe80::1", "fe80::1%2", true)]
    [InlineData("fe80::1%eth0", "fe80::1%2", true)]
    [InlineData("fe80::1%", "fe80::1", false)]
    [InlineData("[::1]", "::1", false)]
    [InlineData("10.1", "10.0.0.1", false)]
    [InlineData("0xa.1.2.3", "10.1.2.3", false)]
    [InlineData("266.1.2.3", "10.1.2.3", false)]
    [InlineData("10.1.2.3%1", "10.1.2.3", false)]
    [InlineData("localhost", "127.0.0.1", false)]
    [InlineData("", "10.1.2.3", false)]
    public void Hosts_are_addresses_or_ranges(string host, string client, bool matches) => Assert.Equal(
        matches,
        Rules.Decide(
            Index(Acl(host: host)), new("User:ann"), ClientAddress.Of(IPAddress.Parse(client)), AclOperation.Read,
            AclResourceType.Topic, "t")
            .IsAllowed);

    [Fact]
    public void Every_spelling_of_an_address_matches_that_address_and_no_other()
    {
        for (int seed = 0; seed < 500; seed++)
        {
            Random random = new(seed);
            byte[] bytes = random.GetItems<byte>([0, 0, 0, 1, 10, 0xab], seed % 2 == 0 ? 4 : 16);
            IPAddress address = new(bytes);
            bytes[random.Next(bytes.Length)] ^= 0x40;
            string[] spellings =
            [
                $"{address}", $"{address.MapToIPv6()}".ToUpperInvariant(), $"{address.MapToIPv6()}%eth0", ClientAddress.Of(address).Text,
                string.Join(':', address.MapToIPv6().GetAddressBytes().Chunk(2).Select(static group => Convert.ToHexString(group))),
            ];
            foreach (string host in spellings)
            {
                HostPattern pattern = new(host);
                Assert.True(pattern.Matches(ClientAddress.Of(address)), $"seed {seed}: {host}");
                Assert.False(pattern.Matches(ClientAddress.Of(new IPAddress(bytes))), $"seed {seed}: {host}");
                Assert.Contains(HostPattern.SamplesOf([host]), pattern.Matches);
            }
        }
    }

    [Fact]
    public void Any_text_can_be_a_host_and_matches_itself()
    {
        string[] parts = [":", "::", ".", "%", "/", "0", "1", "ffff", "256", "1.2.3.4", "[", " ", "\0"];
        for (int seed = 0; seed < 5_000; seed++)
        {
            string host = string.Concat(new Random(seed).GetItems(parts, seed % 9));
            Assert.True(new HostPattern(host).Matches(ClientAddress.Of(host)) || HostPattern.IsRange(host), $"seed {seed}: {host}");
        }
    }

    [Fact]
    public void A_super_user_is_not_denied_and_reasons_are_reported()
    {
        AclIndex acls = Index(Acl(principal: "User:*", operation: AclOperation.All, permission: AclPermission.Deny));
        Assert.Equal("SuperUser", Rules.Decide(acls, new("User:root"), Here, AclOperation.Read, AclResourceType.Topic, "t").Reason);
        Assert.Equal(
            "MatchingAcl(acl=StandardAcl[resourceType=TOPIC, resourceName=t, patternType=LITERAL, principal=User:*, host=*, operation=ALL, "
            + "permissionType=DENY])",
            VerdictOf(acls, AclOperation.Read).Reason);
        Assert.Equal("DefaultDeny", VerdictOf(AclIndex.Empty, AclOperation.Read).Reason);
        AclAuthorizer open = new(new HashSet<string>(), allowsUnprotected: true);
        Assert.Equal("DefaultAllow", open.Decide(acls, new("User:ann"), Here, AclOperation.Read, AclResourceType.Topic, "other").Reason);
    }

    /// <summary>Compares the tree of names with a scan of every ACL, for names with common prefixes.</summary>
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Decides_as_a_scan_of_every_acl_would(int seed)
    {
        Random random = new(seed);
        string[] names = ["*", "a", "ab", "abc", "abcd", "abd", "b", "*a", "hardcode"];
        string[] users = ["User:ann", "User:bob", "User:*"];
        AclOperation[] operations = [AclOperation.Read, AclOperation.Write, AclOperation.Describe, AclOperation.All];
        List<AccessControlEntryRecord> all = [];
        AclIndex index = AclIndex.Empty;
        AclAuthorizer open = new(new HashSet<string>(), allowsUnprotected: true);
        for (int step = 0; step < 400; step++)
        {
            if (all.Count > 12 || (all.Count > 0 && random.Next(3) == 0))
            {
                AccessControlEntryRecord removed = all[random.Next(all.Count)];
                all.Remove(removed);
                index = index.Remove(removed);
            }
            else
            {
                AccessControlEntryRecord added = Acl(
                    Pick(names), random.Next(2) == 0 ? AclPatternType.Literal : AclPatternType.Prefixed, Pick(users), "*", Pick(operations),
                    random.Next(3) == 0 ? AclPermission.Deny : AclPermission.Allow, new Uuid(1, (ulong)step + 1));
                all.Add(added);
                index = index.Add(added);
            }

            string name = Pick(names);
            string user = users[random.Next(2)];
            AclOperation operation = operations[random.Next(3)];
            (bool expected, bool expectedOpen) = Look(all, user, operation, name);
            Assert.Equal(expected, Rules.Decide(index, new(user), Here, operation, AclResourceType.Topic, name).IsAllowed);
            Assert.Equal(expectedOpen, open.Decide(index, new(user), Here, operation, AclResourceType.Topic, name).IsAllowed);
        }

        T Pick<T>(T[] from) => from[random.Next(from.Length)];
    }

    [Fact]
    public void Writing_somewhere_needs_one_permission_that_no_denial_covers()
    {
        AccessControlEntryRecord allowed = Acl("orders", AclPatternType.Prefixed, operation: AclOperation.Write);
        Assert.True(Somewhere(allowed));
        Assert.True(
            Somewhere(allowed, Acl("orders-old", AclPatternType.Prefixed, operation: AclOperation.Write, permission: AclPermission.Deny)));
        Assert.False(Somewhere(allowed, Acl("ord", AclPatternType.Prefixed, operation: AclOperation.All, permission: AclPermission.Deny)));
        Assert.False(Somewhere(allowed, Acl("*", operation: AclOperation.Write, permission: AclPermission.Deny)));
        Assert.True(Somewhere(
            Acl("*", operation: AclOperation.Write), Acl("hardcode", operation: AclOperation.Write, permission: AclPermission.Deny),
            Acl("*", AclPatternType.Prefixed, operation: AclOperation.Write, permission: AclPermission.Deny)));
        Assert.False(Somewhere(Acl("t"), Acl("t", operation: AclOperation.Write, permission: AclPermission.Deny)));

        static bool Somewhere(params AccessControlEntryRecord[] acls) =>
            Rules.IsAllowedForAnyResource(Index(acls), new("User:ann"), Here, AclOperation.Write, AclResourceType.Topic);
    }

    /// <summary>Every combination of three ACLs on nested names, against the definition: some topic can be written.</summary>
    [Fact]
    public void Writing_somewhere_is_allowed_exactly_when_some_name_is_writable()
    {
        string[] names = ["h", "hard", "hat", "hats"];
        AccessControlEntryRecord[] all =
        [
            .. from name in names
               from pattern in (AclPatternType[])[AclPatternType.Literal, AclPatternType.Prefixed]
               from permission in (AclPermission[])[AclPermission.Allow, AclPermission.Deny]
               from principal in (string[])["User:ann", "User:*"]
               select Acl(name, pattern, principal, operation: AclOperation.Write, permission: permission),
        ];
        string[] topics = [.. names, .. names.Select(static name => name + "-other")];
        foreach (AclIndex acls in from first in all from second in all from third in all select Index(first, second, third))
        {
            Assert.Equal(
                topics.Any(topic => Rules.Decide(acls, new("User:ann"), Here, AclOperation.Write, AclResourceType.Topic, topic).IsAllowed),
                Rules.IsAllowedForAnyResource(acls, new("User:ann"), Here, AclOperation.Write, AclResourceType.Topic));
        }
    }

    [Fact]
    public void A_decision_allocates_nothing()
    {
        AclIndex acls = Index([.. Enumerable.Range(0, 1000).Select(n => Acl($"topic-{n}", id: new Uuid(1, (ulong)n + 1)))]);
        VerdictOf(acls, AclOperation.Read);
        long before = GC.GetAllocatedBytesForCurrentThread();
        for (int n = 0; n < 100; n++) Rules.Decide(acls, new("User:ann"), Here, AclOperation.Read, AclResourceType.Topic, "topic-77");
        Assert.Equal(0, GC.GetAllocatedBytesForCurrentThread() - before);
    }

    private static (bool Closed, bool Open) Look(List<AccessControlEntryRecord> all, string user, AclOperation operation, string name)
    {
        AccessControlEntryRecord[] covering = [.. all.Where(acl => acl.PatternType == (sbyte)AclPatternType.Prefixed
            ? name.StartsWith(acl.ResourceName, StringComparison.Ordinal) : acl.ResourceName == name || acl.ResourceName == "*")];
        AccessControlEntryRecord[] matching = [.. covering.Where(acl => (acl.Principal == user || acl.Principal == "User:*")
            && (acl.Operation == (sbyte)operation || acl.Operation == (sbyte)AclOperation.All
                || (acl.PermissionType == (sbyte)AclPermission.Allow && operation == AclOperation.Describe
                    && acl.Operation is (sbyte)AclOperation.Read or (sbyte)AclOperation.Write)))];
        bool isAllowed = matching.Length > 0 && matching.All(static acl => acl.PermissionType == (sbyte)AclPermission.Allow);
        return (isAllowed, isAllowed || covering.Length == 0);
    }

    private static AclVerdict VerdictOf(AclIndex acls, AclOperation operation) =>
        Rules.Decide(acls, new("User:ann"), Here, operation, AclResourceType.Topic, "t");

    private static AclIndex Index(params AccessControlEntryRecord[] acls) =>
        acls.Aggregate(AclIndex.Empty, static (index, acl) => index.Add(acl));

    private static AccessControlEntryRecord Acl(
        string name = "t", AclPatternType pattern = AclPatternType.Literal, string principal = "User:ann", string host = "*",
        AclOperation operation = AclOperation.Read, AclPermission permission = AclPermission.Allow, Uuid id = default) => new()
        {
            Id = id,
            ResourceType = (sbyte)AclResourceType.Topic,
            ResourceName = name,
            PatternType = (sbyte)pattern,
            Principal = principal,
            Host = host,
            Operation = (sbyte)operation,
            PermissionType = (sbyte)permission,
        };
}
