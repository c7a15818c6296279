using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Tracks each broker's last heartbeat and the metadata offset that it reported. This state is not in the log: a new active controller
/// gives every broker a fresh session.
/// </summary>
/// <param name="timeoutMs">A broker's session expires after this time without a heartbeat.</param>
internal sealed class BrokerSessions(int timeoutMs)
{
    private readonly Dictionary<int, long> _lastContactMs = [];
    private readonly Dictionary<int, long> _readOffsets = [];
    private readonly Dictionary<int, long> _partitionBytes = [];
    private readonly Dictionary<int, (long Epoch, long Offset, long SinceMs)> _leaving = [];
    private readonly HashSet<int> _heard = [];
    private readonly HashSet<int> _refusing = [];
    private readonly HashSet<int> _removedEarly = [];
    private readonly HashSet<int> _following = [];

    // With the previous broker epoch that each has named.
    private readonly Dictionary<int, long> _starting = [];

    // The last two incarnations of each broker that have sent a heartbeat, and so have got the response to their registration.
    private readonly Dictionary<int, (Uuid? Earlier, Uuid? Latest)> _incarnations = [];

    public void Forget()
    {
        _incarnations.Clear();
        _following.Clear();
        _starting.Clear();
        _lastContactMs.Clear();
        _readOffsets.Clear();
        _partitionBytes.Clear();
        _leaving.Clear();
        _heard.Clear();
        _refusing.Clear();
        _removedEarly.Clear();
    }

    public void Renew(int broker, long nowMs)
    {
        _lastContactMs[broker] = nowMs;
        _heard.Add(broker);
        _refusing.Remove(broker);
        _removedEarly.Remove(broker);
    }

    public void NoteRegistered(int broker, long previousEpoch) => _starting[broker] = previousEpoch;

    public void NoteUnfenced(int broker) => _starting.Remove(broker);

    /// <summary>Whether a broker has registered with this controller, and has not been unfenced since.</summary>
    public bool IsStarting(int broker) => _starting.ContainsKey(broker);

    /// <summary>Whether a broker is starting after a later run than the one with this epoch.</summary>
    public bool IsStartingAfter(int broker, long epoch) => epoch >= 0 && _starting.TryGetValue(broker, out long later) && epoch < later;

    /// <summary>Whether a broker has contacted this controller since it became active.</summary>
    public bool HasHeardFrom(int broker) => _heard.Contains(broker);

    /// <summary>Whether a heartbeat has shown that a broker runs with this metadata, and not with later metadata that was lost.</summary>
    public bool FollowsThisLog(int broker) => _following.Contains(broker);

    /// <summary>Notes that a broker's listeners refuse connections, and whether it was taken out of service for that.</summary>
    public void NoteRefusal(int broker, bool isRemoved)
    {
        _refusing.Add(broker);
        if (isRemoved) _removedEarly.Add(broker);
    }

    /// <summary>Whether a broker's listeners have refused connections since its last heartbeat.</summary>
    public bool RefusesConnections(int broker) => _refusing.Contains(broker);

    /// <summary>The brokers that were taken out of service for refusing connections and whose sessions have not expired.</summary>
    public HashSet<int> RemovedEarly(long nowMs) => [.. _removedEarly.Where(broker => IsAlive(broker, nowMs))];

    /// <summary>Records what a heartbeat of the registered incarnation says about its metadata.</summary>
    public void NoteMetadata(MetadataImage image, BrokerHeartbeatRequest request)
    {
        if (image.Brokers.GetValueOrDefault(request.BrokerId) is not { } broker || broker.Epoch != request.BrokerEpoch) return;
        _readOffsets[broker.Id] = request.CurrentMetadataOffset;
        _partitionBytes[broker.Id] = request.PartitionMemoryBytes;
        if (request.CurrentMetadataOffset <= image.Offset) _following.Add(broker.Id);
        Uuid? latest = _incarnations.GetValueOrDefault(broker.Id).Latest;
        if (latest != broker.IncarnationId) _incarnations[broker.Id] = (latest, broker.IncarnationId);
    }

    /// <summary>How many replicas a broker has memory for, by its last heartbeat or else its registration; null without a limit.</summary>
    public long? CapacityOf(BrokerImage broker) => _partitionBytes.GetValueOrDefault(broker.Id) is > 0 and var bytes
        ? bytes / PartitionCapacity.ReplicaBytes : PartitionCapacity.Of(broker);

    /// <summary>Whether an incarnation has sent heartbeats, and another one has done so since.</summary>
    public bool HasSuccessor(int broker, Uuid incarnation) => _incarnations.GetValueOrDefault(broker).Earlier == incarnation;

    /// <summary>Whether a heartbeat of a broker has reported that it has read the metadata log up to an offset.</summary>
    public bool HasRead(int broker, long offset) => _readOffsets.GetValueOrDefault(broker, -1) >= offset;

    /// <summary>Starts a session for a broker that has not contacted this controller yet.</summary>
    public void StartIfAbsent(int broker, long nowMs) => _lastContactMs.TryAdd(broker, nowMs);

    public bool IsAlive(int broker, long nowMs) =>
        _lastContactMs.TryGetValue(broker, out long lastContactMs) && nowMs - lastContactMs < timeoutMs;

    /// <summary>
    /// Whether every active broker has read the leader changes of a broker in controlled shutdown, or has had a session timeout for that:
    /// one whose metadata disk hangs still sends heartbeats. The first call fixes the offset that they must reach.
    /// </summary>
    public bool MayStop(MetadataImage image, BrokerImage leaving, long nowMs)
    {
        if (!_leaving.TryGetValue(leaving.Id, out var required) || required.Epoch != leaving.Epoch)
        {
            _leaving[leaving.Id] = required = (leaving.Epoch, image.Offset, nowMs);
        }

        return nowMs - required.SinceMs >= timeoutMs || FindUnawareOfShutdown(image, leaving.Id).Length == 0;
    }

    /// <summary>The active brokers that have not read the leader changes of a broker in controlled shutdown.</summary>
    public int[] FindUnawareOfShutdown(MetadataImage image, int leaving) =>
        _leaving.TryGetValue(leaving, out var required) && required.Epoch == image.Brokers.GetValueOrDefault(leaving)?.Epoch
            ? [.. image.Brokers.Values.Where(static other => other.IsActive).Select(static other => other.Id)
                .Where(other => other != leaving && !RefusesConnections(other) && !HasRead(other, required.Offset)).Order()]
            : [];
}
