using KafkaCompatBroker.Coordination.SharedPartitions;
using KafkaCompatBroker.Coordination.SharedPartitions.Delivery;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordination.Tests.SharedPartitions;

/// <summary>
/// A random history of one window. The model knows of each record who has it, how often it was delivered and whether it is settled.
/// </summary>
internal sealed class DeliveryHistory(int seed, DeliveryLimits limits)
{
    private const int BatchRecords = 7;
    private const int Members = 4;

    private readonly Random _random = new(seed);
    private readonly Dictionary<long, string> _holders = [];
    private readonly Dictionary<long, int> _deliveries = [];
    private readonly HashSet<long> _settled = [];
    private readonly List<(DeliveryChange Change, Dictionary<long, AcknowledgeType> Said)> _writing = [];
    private readonly HashSet<string> _gone = [];
    private DeliveryWindow _window = new(0, []);
    private IReadOnlyList<ShareStateBatch> _written = [];
    private long _writtenStart;
    private long _nowMs = 1;

    private string SomeMember => $"m{_random.Next(Members)}";

    public void Step()
    {
        _nowMs += _random.Next(3);
        switch (_random.Next(20))
        {
            case < 8: Acquire(SomeMember, _random.Next(1, 30), _random.Next(2) == 0); break;
            case < 14: Acknowledge(SomeMember); break;
            case < 17: EndWrite(isWritten: _random.Next(4) > 0); break;
            case 17: Freed(_window.Release(Leave(SomeMember), limits)); break;
            case 18: Freed(_window.Expire(_nowMs, limits)); break;
            default: if (_random.Next(10) == 0) ChangeLeader(); break;
        }

        Assert.InRange(_window.EndOffset - _window.StartOffset, 0, (limits.RecordLocks * BatchRecords / (BatchRecords - 1)) + 2);
        Assert.InRange(_window.RangeCount, 0, limits.RecordLocks * 2);
    }

    /// <summary>In the end one member gets everything that is left, and nothing else is left.</summary>
    public void Drain()
    {
        while (_writing.Count > 0) EndWrite(isWritten: true);
        Freed(_window.Expire(long.MaxValue, limits));
        long end = _window.EndOffset;
        while (_window.StartOffset < end)
        {
            Acquire("last", 1_000, isStrict: false);
            AcknowledgeOutcome outcome = _window.Acknowledge(
                "last", [.. Held("last").Select(static at => new Acknowledgement(at, at, [1]))], limits, _nowMs);
            _writing.Add((outcome.Change, Held("last").ToDictionary(static at => at, static _ => AcknowledgeType.Accept)));
            EndWrite(isWritten: true);
        }

        for (long offset = 0; offset < end; offset++) Assert.True(IsMarker(offset) || _settled.Contains(offset), $"{offset} was lost");
    }

    // The last of each batch's offsets is a marker of its own.
    private static bool IsMarker(long offset) => offset % BatchRecords == BatchRecords - 1;

    private void Acquire(string member, int most, bool isStrict)
    {
        if (_window.NextOffset(limits) is not { } from) return;
        long first = from / BatchRecords * BatchRecords;
        ReadBatch[] read = [.. Enumerable.Range(0, 5).Select(index => first + (index * BatchRecords)).SelectMany(static at =>
            new ReadBatch[] { new(at, at + BatchRecords - 2, true), new(at + BatchRecords - 1, at + BatchRecords - 1, false) })];
        IReadOnlyList<AcquiredRange> acquired = _window.Acquire(member, from, read, most, isStrict, limits, _nowMs);
        if (isStrict) Assert.True(acquired.Sum(static range => range.Last - range.First + 1) <= most);
        foreach (AcquiredRange range in acquired)
        {
            for (long offset = range.First; offset <= range.Last; offset++)
            {
                Assert.False(IsMarker(offset));
                Assert.DoesNotContain(offset, _settled);
                Assert.True(_holders.TryAdd(offset, member), $"{offset} has two holders");
                _deliveries[offset] = _deliveries.GetValueOrDefault(offset) + 1;
                Assert.Equal(_deliveries[offset], range.DeliveryCount);
                Assert.InRange(range.DeliveryCount, 1, limits.Deliveries);
            }
        }
    }

    private void Acknowledge(string member)
    {
        long[] some = [.. Held(member).Where(_ => _random.Next(3) > 0)];
        if (some.Length == 0) return;
        Dictionary<long, AcknowledgeType> said = some.ToDictionary(static at => at, _ => (AcknowledgeType)_random.Next(5));
        bool isForeign = _random.Next(10) == 0;
        AcknowledgeOutcome outcome = _window.Acknowledge(
            isForeign ? "stranger" : member, [.. said.Select(static one => new Acknowledgement(one.Key, one.Key, [(sbyte)one.Value]))],
            limits, _nowMs);
        bool isUnderWay = some.Any(offset => _writing.Exists(one => one.Said.ContainsKey(offset)));
        Assert.Equal(isForeign || isUnderWay ? ErrorCode.InvalidRecordState : ErrorCode.None, outcome.Error);
        foreach (long offset in some) if (said[offset] == AcknowledgeType.Renew) said.Remove(offset);
        if (outcome.Error == ErrorCode.None && said.Count > 0) _writing.Add((outcome.Change, said));
    }

    private void EndWrite(bool isWritten)
    {
        if (_writing.Count == 0) return;
        (DeliveryChange change, Dictionary<long, AcknowledgeType> said) = _writing[0];
        _writing.RemoveAt(0);
        if (!isWritten)
        {
            _window.RollBack(change);
            return;
        }

        Write(change);
        _window.Complete(change);
        foreach ((long offset, AcknowledgeType type) in said)
        {
            _holders.Remove(offset);
            if (type != AcknowledgeType.Release || _deliveries[offset] >= limits.Deliveries) _settled.Add(offset);
        }
    }

    /// <summary>Whose time is over, or who left, has nothing any more.</summary>
    private void Freed(DeliveryChange change)
    {
        foreach (ShareStateBatch batch in change.Batches)
        {
            for (long offset = batch.FirstOffset; offset <= batch.LastOffset; offset++)
            {
                Assert.True(_holders.Remove(offset));
                if (_deliveries[offset] >= limits.Deliveries) _settled.Add(offset);
            }
        }

        Write(change);
        Assert.DoesNotContain(
            _holders, holder => _gone.Contains(holder.Value) && !_writing.Exists(one => one.Said.ContainsKey(holder.Key)));
        _gone.Clear();
    }

    private string Leave(string member)
    {
        _gone.Add(member);
        return member;
    }

    // The next leader knows what was written, and members have nothing from it.
    private void ChangeLeader()
    {
        _window = new(_writtenStart, _written);
        _writing.Clear();
        _holders.Clear();
        foreach (long offset in _deliveries.Keys.ToArray())
        {
            if (_settled.Contains(offset)) continue;
            ShareStateBatch known = _written.FirstOrDefault(batch => batch.FirstOffset <= offset && batch.LastOffset >= offset);
            _deliveries[offset] = known.DeliveryCount;
        }
    }

    private void Write(DeliveryChange change)
    {
        _writtenStart = _window.StartOffset;
        _written = ShareStateBatch.Merge(_written.Concat(change.Batches), _writtenStart);
    }

    private IEnumerable<long> Held(string member) =>
        _holders.Where(holder => holder.Value == member).Select(static holder => holder.Key).Order();
}
