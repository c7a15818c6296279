using System.Collections.Immutable;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>The ACLs of one resource pattern, keyed by principal so that lookups stay fast with many users. Immutable.</summary>
internal sealed class AclSet
{
    public static readonly AclSet Empty = new(ImmutableDictionary.Create<string, AclEntry[]>(StringComparer.Ordinal));

    private readonly ImmutableDictionary<string, AclEntry[]> _byPrincipal;
    private HashSet<string>? _groups;

    private AclSet(ImmutableDictionary<string, AclEntry[]> byPrincipal) => _byPrincipal = byPrincipal;

    public bool IsEmpty => _byPrincipal.IsEmpty;

    /// <summary>The groups that have ACLs here. Made on first use, because loading the metadata makes a set for each ACL.</summary>
    public HashSet<string> Groups => _groups ??= [.. _byPrincipal.Keys.Where(GroupSet.IsGroup)];

    public ReadOnlySpan<AclEntry> Of(string principal) => _byPrincipal.TryGetValue(principal, out AclEntry[]? entries) ? entries : [];

    public AclSet Add(AccessControlEntryRecord acl) => new(_byPrincipal.SetItem(acl.Principal, [.. Of(acl.Principal), new AclEntry(acl)]));

    public AclSet Remove(string principal, Uuid id)
    {
        AclEntry[] left = [.. Of(principal).ToArray().Where(entry => entry.Record.Id != id)];
        return new AclSet(left.Length == 0 ? _byPrincipal.Remove(principal) : _byPrincipal.SetItem(principal, left));
    }
}
