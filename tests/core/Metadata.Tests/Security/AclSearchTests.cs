using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Policies;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Tests.Security;

public sealed class AclSearchTests
{
    private static readonly string[] Names = ["*", "a", "ab", "abc", "abd", "b"];
    private static readonly string[] Principals = ["User:*", "User:ann", "User:bob"];
    private static readonly string[] Hosts = ["*", "10.0.0.1"];

    // The last is a type of a later release, which the index leaves out.
    private static readonly AclResourceType[] Types = [AclResourceType.Topic, AclResourceType.Group, (AclResourceType)100];
    private static readonly AclPatternType[] Patterns = [AclPatternType.Literal, AclPatternType.Prefixed];
    private static readonly AclOperation[] Operations = [AclOperation.Read, AclOperation.All];
    private static readonly AclPermission[] Permissions = [AclPermission.Allow, AclPermission.Deny];

    [Fact]
    public void A_search_finds_what_a_scan_of_all_acls_finds()
    {
        for (int seed = 0; seed < 100; seed++)
        {
            Random random = new(seed);
            MetadataImage image = RandomImage(random);
            AclSearch search = new(image);
            for (int count = 0; count < 100; count++)
            {
                AclFilter filter = new(
                    Pick(random, [.. Types, AclResourceType.Any]), Pick<string?>(random, [.. Names, "", "abcd", null]),
                    Pick(random, [.. Patterns, AclPatternType.Any, AclPatternType.Match]), Pick<string?>(random, [.. Principals, null]),
                    Pick<string?>(random, [.. Hosts, null]), Pick(random, [.. Operations, AclOperation.Any]),
                    Pick(random, [.. Permissions, AclPermission.Any]));
                Assert.Equal((seed, filter, Ids(image.Acls.Values.Where(filter.Matches))), (seed, filter, Ids(search.Find(filter))));
            }
        }
    }

    [Fact]
    public void An_exact_filter_needs_only_the_index()
    {
        MetadataImage image = RandomImage(new Random(1));
        AclSearch search = new(image with { Acls = image.Acls.Clear() });
        Assert.All(
            image.Acls.Values.Where(static acl => Enum.IsDefined((AclResourceType)acl.ResourceType)),
            acl => Assert.Contains(acl, search.Find(AclFilter.Of(Acl.Of(acl)))));
    }

    [Fact]
    public void Filters_of_resources_share_one_pass_over_all_acls()
    {
        MetadataImage image = RandomImage(new Random(1));
        AclSearch search = new(image);
        AclFilter filter = AclFilter.Of(Acl.Of(image.Acls.Values.First())) with { Principal = null };
        AccessControlEntryRecord other = image.Acls.Values.First(acl => acl.ResourceName != filter.ResourceName);
        string found = Ids(search.Find(filter));
        Assert.Equal(found, Ids(search.Find(filter)));

        // Only another pass would notice this.
        (other.ResourceName, other.ResourceType) = (filter.ResourceName!, (sbyte)filter.ResourceType);
        (other.PatternType, other.Host) = ((sbyte)filter.PatternType, filter.Host!);
        (other.Operation, other.PermissionType) = ((sbyte)filter.Operation, (sbyte)filter.Permission);
        Assert.Equal(found, Ids(search.Find(filter)));
    }

    private static string Ids(IEnumerable<AccessControlEntryRecord> acls) =>
        string.Join(' ', acls.Select(static acl => acl.Id.ToString()).Order(StringComparer.Ordinal));

    private static T Pick<T>(Random random, T[] items) => items[random.Next(items.Length)];

    private static MetadataImage RandomImage(Random random)
    {
        MetadataImage image = MetadataImage.Empty;
        for (ulong id = 1; id <= 200; id++)
        {
            AccessControlEntryRecord acl = new()
            {
                Id = new Uuid(1, id),
                ResourceType = (sbyte)Pick(random, Types),
                ResourceName = Pick(random, Names),
                PatternType = (sbyte)Pick(random, Patterns),
                Principal = Pick(random, Principals),
                Host = Pick(random, Hosts),
                Operation = (sbyte)Pick(random, Operations),
                PermissionType = (sbyte)Pick(random, Permissions),
            };
            image = image with { Acls = image.Acls.Add(acl.Id, acl), AclIndex = image.AclIndex.Add(acl) };
        }

        return image;
    }
}
