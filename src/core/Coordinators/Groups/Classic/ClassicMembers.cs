using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators.Groups.Classic;

/// <summary>
/// The members of a classic group, with the leader, the static members, the pending joins and the protocols that they support.
/// </summary>
/// <param name="group">Counts their memory.</param>
internal sealed class ClassicMembers(Group? group = null)
{
    private readonly Dictionary<string, ClassicMember> _byId = new(StringComparer.Ordinal);
    private readonly Dictionary<string, ClassicMember> _byInstance = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _offers = new(StringComparer.Ordinal);
    private readonly Dictionary<string, Deadline> _pending = new(StringComparer.Ordinal);

    public int Count => _byId.Count;

    public int PendingCount => _pending.Count;

    public IReadOnlyCollection<ClassicMember> All => _byId.Values;

    public string? LeaderId { get; private set; }

    /// <summary>Number of members with a pending JoinGroup request.</summary>
    public int JoinedCount { get; private set; }

    /// <summary>
    /// True when every member has joined and no pending member, which was given an id but has not joined with it, is left.
    /// </summary>
    public bool HaveAllJoined => JoinedCount == Count && _pending.Count == 0;

    /// <summary>The largest rebalance timeout among the members.</summary>
    public int RebalanceTimeoutMs => _byId.Count == 0 ? 0 : Math.Max(0, _byId.Values.Max(member => member.RebalanceTimeoutMs));

    public bool IsLeader(string memberId) => LeaderId == memberId;

    public bool TryFind(string memberId, [NotNullWhen(true)] out ClassicMember? member) => _byId.TryGetValue(memberId, out member);

    public ClassicMember? OfInstance(string instanceId) => _byInstance.GetValueOrDefault(instanceId);

    public void Add(ClassicMember member)
    {
        _byId.Add(member.MemberId, member);
        if (member.InstanceId is not null) _byInstance.Add(member.InstanceId, member);
        LeaderId ??= member.MemberId;
        CountMember(member, 1);
        if (member.Join is not null) JoinedCount++;
        RemovePending(member.MemberId);
    }

    /// <summary>Removes a member, which must have no pending request. If it was the leader, another member takes over.</summary>
    public void Remove(ClassicMember member)
    {
        if (!_byId.Remove(member.MemberId)) return;
        if (member.InstanceId is not null) _byInstance.Remove(member.InstanceId);
        member.Session?.Cancel();
        Await(member, null);
        CountMember(member, -1);
        if (IsLeader(member.MemberId)) LeaderId = _byId.Keys.FirstOrDefault();
    }

    /// <summary>Puts a member with another id in the place of a static member (KIP-345).</summary>
    public void Replace(ClassicMember old, ClassicMember successor)
    {
        bool isLeader = IsLeader(old.MemberId);
        Remove(old);
        Add(successor);
        if (isLeader) LeaderId = successor.MemberId;
    }

    public void Clear()
    {
        foreach (ClassicMember member in _byId.Values) member.Session?.Cancel();
        foreach (Deadline deadline in _pending.Values) deadline.Cancel();
        group?.AddBytes(GroupBytes.OfEmpty(group) - group.EstimatedBytes);
        _byId.Clear();
        _byInstance.Clear();
        _offers.Clear();
        _pending.Clear();
        LeaderId = null;
        JoinedCount = 0;
    }

    /// <summary>Sets the leader from a record.</summary>
    public void SetLeader(string? memberId)
    {
        if (memberId is not null && _byId.ContainsKey(memberId)) LeaderId = memberId;
    }

    /// <summary>Elects another leader if the current one has not rejoined. False when no member has rejoined.</summary>
    public bool ElectJoinedLeader()
    {
        if (LeaderId is null) return false;
        if (_byId[LeaderId].Join is not null) return true;
        ClassicMember? joined = _byId.Values.FirstOrDefault(member => member.Join is not null);
        if (joined is null) return false;
        LeaderId = joined.MemberId;
        return true;
    }

    /// <summary>Sets or clears a member's pending JoinGroup request.</summary>
    public void Await(ClassicMember member, ClassicMember.JoinWait? join)
    {
        if (member.Join is null && join is not null) JoinedCount++;
        if (member.Join is not null && join is null) JoinedCount--;
        member.Join = join;
    }

    /// <summary>Replaces a member's supported protocols.</summary>
    public void SetProtocols(ClassicMember member, IReadOnlyList<ClassicProtocol> protocols)
    {
        CountMember(member, -1);
        member.Protocols = protocols;
        CountMember(member, 1);
    }

    public void Assign(ClassicMember member, byte[] assignment)
    {
        group?.AddBytes(assignment.Length - member.Assignment.Length);
        member.Assignment = assignment;
    }

    /// <summary>True when every member offers one of the protocols.</summary>
    public bool AllOfferOneOf(IEnumerable<string> protocolNames) => protocolNames.Any(name => _offers.GetValueOrDefault(name) == Count);

    /// <summary>
    /// The protocol with the most votes. Each member votes for its most preferred protocol that all members support. A tie is broken by the
    /// iteration order of a Java HashMap, so that groups choose as they do with Kafka.
    /// </summary>
    public string SelectProtocol() => SelectProtocol(_byId.Values);

    /// <summary>The protocol that would be selected if a member were replaced by its successor.</summary>
    public string SelectProtocolWith(ClassicMember old, ClassicMember successor) =>
        SelectProtocol(_byId.Values.ToArray(member => member == old ? successor : member));

    /// <summary>Adds a pending member: it was given a member id and must join with it before the deadline.</summary>
    public void AddPending(string memberId, Deadline deadline)
    {
        _pending.Add(memberId, deadline);
        group?.AddBytes(GroupBytes.OfPending(memberId));
    }

    public bool IsPending(string memberId) => _pending.ContainsKey(memberId);

    public bool RemovePending(string memberId)
    {
        if (!_pending.Remove(memberId, out Deadline? deadline)) return false;
        group?.AddBytes(-GroupBytes.OfPending(memberId));
        deadline.Cancel();
        return true;
    }

    private static string SelectProtocol(IReadOnlyCollection<ClassicMember> members)
    {
        HashSet<string> common = members.First().Protocols.Select(protocol => protocol.Name).ToHashSet(StringComparer.Ordinal);
        foreach (ClassicMember member in members) common.IntersectWith(member.Protocols.Select(protocol => protocol.Name));

        return members
            .GroupBy(member => member.Protocols.First(protocol => common.Contains(protocol.Name)).Name, StringComparer.Ordinal)
            .OrderByDescending(votes => votes.Count())
            .ThenBy(votes => JavaBucket(votes.Key))
            .First()
            .Key;
    }

    private static int JavaBucket(string name)
    {
        int hash = JavaHash.Of(name);
        return (hash ^ (hash >>> 16)) & 15;
    }

    private void CountMember(ClassicMember member, int change)
    {
        group?.AddBytes(change * GroupBytes.Of(member));
        foreach (ClassicProtocol protocol in member.Protocols.DistinctBy(protocol => protocol.Name))
        {
            int count = _offers.GetValueOrDefault(protocol.Name) + change;
            if (count > 0) _offers[protocol.Name] = count;
            else _offers.Remove(protocol.Name);
        }
    }
}
