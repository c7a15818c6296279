using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>
/// A radix tree of resource names: the path to a name visits every prefix of it that has ACLs. Immutable; a change copies the nodes of one
/// path.
/// </summary>
internal sealed class AclNode
{
    public static readonly AclNode Empty = new("", AclSet.Empty, AclSet.Empty, []);

    private readonly string _label;
    private readonly AclNode[] _children;

    private AclNode(string label, AclSet literal, AclSet prefixed, AclNode[] children)
    {
        _label = label;
        Literal = literal;
        Prefixed = prefixed;
        _children = children;
    }

    /// <summary>ACLs of exactly this name.</summary>
    public AclSet Literal { get; }

    /// <summary>ACLs of every name that begins like this.</summary>
    public AclSet Prefixed { get; }

    public ReadOnlySpan<AclNode> Children => _children;

    /// <summary>The next node on the path to a name, whose unmatched part is <paramref name="rest"/>; null when there is none.</summary>
    public AclNode? Next(ref ReadOnlySpan<char> rest)
    {
        if (rest.IsEmpty) return null;
        int index = Find(rest[0]);
        if (index < 0 || !rest.StartsWith(_children[index]._label)) return null;
        rest = rest[_children[index]._label.Length..];
        return _children[index];
    }

    /// <summary>This tree with other ACLs for a name.</summary>
    public AclNode With(ReadOnlySpan<char> rest, bool isPrefixed, Func<AclSet, AclSet> change)
    {
        if (rest.IsEmpty)
        {
            return new AclNode(_label, isPrefixed ? Literal : change(Literal), isPrefixed ? change(Prefixed) : Prefixed, _children);
        }

        int index = Find(rest[0]);
        if (index < 0)
        {
            AclNode leaf = new AclNode(rest.ToString(), AclSet.Empty, AclSet.Empty, []).With([], isPrefixed, change);
            return WithChildren([.. _children[..~index], leaf, .. _children[~index..]]);
        }

        AclNode child = _children[index];
        int common = child._label.AsSpan().CommonPrefixLength(rest);
        if (common < child._label.Length) child = new AclNode(child._label[..common], AclSet.Empty, AclSet.Empty, [child.Cut(common)]);
        child = child.With(rest[common..], isPrefixed, change);
        AclNode[] after = _children[(index + 1)..];
        return WithChildren(child.IsNeeded ? [.. _children[..index], child, .. after] : [.. _children[..index], .. after]);
    }

    private bool IsNeeded => !Literal.IsEmpty || !Prefixed.IsEmpty || _children.Length > 0;

    private AclNode WithChildren(AclNode[] children) => new(_label, Literal, Prefixed, children);

    private AclNode Cut(int length) => new(_label[length..], Literal, Prefixed, _children);

    /// <summary>The child that begins with a character, or the complement of where it would be.</summary>
    private int Find(char first)
    {
        BinarySearch search = new(_children.Length);
        while (!search.IsDone) search.Narrow(_children[search.Middle]._label[0] < first);
        int at = search.Passing;
        return at < _children.Length && _children[at]._label[0] == first ? at : ~at;
    }
}
