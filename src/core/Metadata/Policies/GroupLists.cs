using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Metadata.Policies;

/// <summary>The members of the groups of <see cref="AclGroupProperties.ListPrefix"/>, as one node knows them. Immutable.</summary>
public sealed class GroupLists
{
    private readonly Dictionary<string, GroupSet> _byMember;
    private readonly object? _source;

    private GroupLists(KeyValuePair<string, string>[] lists, object? source)
    {
        _source = source;
        Warnings =
        [
            .. from list in lists
               let mistake = AclGroupProperties.FindMistake(list.Key, list.Value)
               where mistake is not null
               select $"{list.Key} is invalid and has no members: {mistake}.",
        ];
        _byMember = (from list in lists
                     where AclGroupProperties.FindMistake(list.Key, list.Value) is null
                     from member in AclGroupProperties.MembersIn(list.Value)
                     group list.Key[AclGroupProperties.ListPrefix.Length..] by member)
            .ToDictionary(static names => names.Key, static names => new GroupSet(names));
    }

    public static GroupLists None { get; } = new([], null);

    /// <summary>A controller of Apache Kafka stores lists without checking them.</summary>
    public IReadOnlyList<string> Warnings { get; }

    /// <summary>The lists of a properties file, and the dynamic ones that replace them; this instance if those are the same.</summary>
    public GroupLists Update(IReadOnlyDictionary<string, string> properties, MetadataImage image)
    {
        IReadOnlyDictionary<string, string> dynamic = image.ConfigsOf(ConfigResource.AllBrokers);
        return ReferenceEquals(dynamic, _source) ? this : new(
            [.. dynamic.Concat(properties).Where(static list => AclGroupProperties.IsList(list.Key)).DistinctBy(static list => list.Key)],
            dynamic);
    }

    public Identity IdentityOf(Principal principal) =>
        new(principal.Text, principal.Groups, _byMember.TryGetValue(principal.Text, out GroupSet? listed) ? listed : GroupSet.Empty);

    /// <summary>Whether any client of the cluster may have a group.</summary>
    public bool AreGroupsConfigured(MetadataImage image) =>
        _byMember.Count > 0 || image.Brokers.Values.Any(static broker => broker.Features.ContainsKey(OwnNodes.GroupsFeature));
}
