using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Mirroring.Rules;

/// <summary>The topics of the destination, by their relation to a mirror's source. Each is in one list.</summary>
internal sealed record AclTopics
{
    public string[] Promoted { get; init; } = [];

    /// <summary>Copies of topics that the source lists.</summary>
    public string[] Live { get; init; } = [];

    /// <summary>Copies of topics that the user may not describe at the source.</summary>
    public string[] Hidden { get; init; } = [];

    /// <summary>Copies of topics that the source has deleted or created again. Its ACLs no longer describe their records.</summary>
    public string[] Deleted { get; init; } = [];

    /// <summary>The topics that were never copies of this source.</summary>
    public string[] Local { get; init; } = [];

    /// <summary>The registry's topic, if the ACL is for subjects. Those are topic resources such as _schemas/orders-value.</summary>
    public static string? RegistryOf(Acl acl) =>
        acl.ResourceType == AclResourceType.Topic && acl.ResourceName.Split('/', 2) is [var registry, _] ? registry : null;

    /// <summary>The resources that an ACL matches among some topics and the subjects that are named after them.</summary>
    public static IEnumerable<string> Matched(Acl acl, IEnumerable<string> topics) => RegistryOf(acl) is { } registry
        ? topics.SelectMany(topic => (string[])[$"{registry}/{topic}-key", $"{registry}/{topic}-value"]).Where(acl.Matches)
        : topics.Where(acl.Concerns);
}
