using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>
/// Finds the ACLs that the filters of one request match. A request may have a filter for each of thousands of ACLs, so only one that
/// names neither a principal nor one resource looks at all of them. For one thread.
/// </summary>
public sealed class AclSearch(MetadataImage image)
{
    private ILookup<string, AccessControlEntryRecord>? _byPrincipal, _byName;
    private bool _hasScanned;

    public IEnumerable<AccessControlEntryRecord> Find(AclFilter filter) => Candidates(filter).Where(filter.Matches);

    private IEnumerable<AccessControlEntryRecord> Candidates(AclFilter filter)
    {
        if (filter is { Principal: { } principal, ResourceName: { } name, PatternType: AclPatternType.Literal or AclPatternType.Prefixed }
            && filter.ResourceType != AclResourceType.Any && Enum.IsDefined(filter.ResourceType))
        {
            return image.AclIndex.Of(filter.ResourceType, name, filter.PatternType).Of(principal).ToArray()
                .Select(static entry => entry.Record);
        }

        // For a single filter, grouping costs more than a scan.
        bool isFirst = !_hasScanned;
        _hasScanned = true;
        return filter switch
        {
            _ when isFirst => image.Acls.Values,
            { Principal: { } only } => (_byPrincipal ??= image.Acls.Values.ToLookup(static acl => acl.Principal))[only],
            { ResourceName: { } only, PatternType: not AclPatternType.Match } =>
                (_byName ??= image.Acls.Values.ToLookup(static acl => acl.ResourceName))[only],
            _ => image.Acls.Values,
        };
    }
}
