using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>The share session of one member on this broker. Ending it releases the member's acquired records.</summary>
internal sealed class ShareSession(string groupId, string memberId, ShareGroupSettings settings)
{
    // A client can invent any number of partitions in each of thousands of sessions. An honest one names an unknown partition only while
    // its metadata and this broker's differ.
    private const int UnknownPartitionsMax = 1_000;

    private HashSet<(Uuid Topic, int Partition)> _known = [];
    private volatile bool _isEnded;
    private uint _fetches;

    public string GroupId { get; } = groupId;

    public string MemberId { get; } = memberId;

    public ShareGroupSettings Settings { get; } = settings;

    /// <summary>The epoch that the next request must carry.</summary>
    public int NextEpoch { get; private set; } = 1;

    /// <summary>The partitions that the member reads, each once, in the order in which it named them.</summary>
    public IReadOnlyList<(Uuid Topic, int Partition)> Partitions { get; private set; } = [];

    public bool IsEnded
    {
        get => _isEnded;
        set => _isEnded = value;
    }

    /// <summary>Ends the session together with its connection.</summary>
    public CancellationTokenRegistration Connection { get; set; }

    /// <summary>Moves to the next epoch, which wraps to 1: 0 and -1 have meanings of their own.</summary>
    public void Advance() => NextEpoch = NextEpoch == int.MaxValue ? 1 : NextEpoch + 1;

    /// <summary>Counts a fetch, and returns how many came before it.</summary>
    public uint CountFetch() => _fetches++;

    /// <summary>Adds partitions to the session and removes forgotten ones; false if too many would be unknown.</summary>
    public bool TryChange(IEnumerable<(Uuid, int)> named, IEnumerable<(Uuid, int)> forgotten, MetadataImage image)
    {
        if (_known.IsSupersetOf(named) && !_known.Overlaps(forgotten)) return true;
        List<(Uuid, int)> partitions = [];
        int unknownCount = 0;
        foreach ((Uuid topic, int index) in Partitions.Concat(named).Except(forgotten))
        {
            if (image.Topic(topic)?.Partition(index) is null && ++unknownCount > UnknownPartitionsMax) return false;
            partitions.Add((topic, index));
        }

        Partitions = partitions;
        _known = [.. partitions];
        return true;
    }
}
