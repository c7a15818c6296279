using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Tests.Security;

internal static class TestAcls
{
    /// <summary>
    /// Reads ACLs that are separated by commas. Each is a topic, with a * after a prefix, and then whatever differs from "User:ann may Read
    /// from every host", as in <c>orders* Deny Write User:bob @10.0.0.1</c>. The name kafka-cluster is the cluster.
    /// </summary>
    public static Acl[] Parse(string text) =>
        [.. text.Split(',', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries).Select(ParseOne)];

    public static MetadataImage ImageOf(Acl[] acls)
    {
        MetadataDelta delta = new(MetadataImage.Empty);
        foreach ((int index, Acl acl) in acls.Index())
        {
            delta.Apply(new AccessControlEntryRecord
            {
                Id = new Uuid(1, (ulong)index),
                ResourceType = (sbyte)acl.ResourceType,
                ResourceName = acl.ResourceName,
                PatternType = (sbyte)acl.PatternType,
                Principal = acl.Principal,
                Host = acl.Host,
                Operation = (sbyte)acl.Operation,
                PermissionType = (sbyte)acl.Permission,
            });
        }

        return delta.ToImage(0, 0);
    }

    private static Acl ParseOne(string text)
    {
        string[] words = text.Split(' ');
        bool isPrefix = words[0] is [_, .., '*'];
        Acl usual = new(
            words[0] == AclNames.Cluster ? AclResourceType.Cluster : AclResourceType.Topic, isPrefix ? words[0][..^1] : words[0],
            isPrefix ? AclPatternType.Prefixed : AclPatternType.Literal, "User:ann", "*", AclOperation.Read, AclPermission.Allow);
        return words[1..].Aggregate(usual, static (acl, word) => word switch
        {
            "Deny" => acl with { Permission = AclPermission.Deny },
            "Group" => acl with { ResourceType = AclResourceType.Group },
            ['@', .. var host] => acl with { Host = host },
            _ when word.Contains(':') => acl with { Principal = word },
            _ => acl with { Operation = Enum.Parse<AclOperation>(word) },
        });
    }
}
