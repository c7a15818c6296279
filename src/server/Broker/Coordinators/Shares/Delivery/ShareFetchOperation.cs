using KafkaCompatBroker.Broker.Timing;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Broker.Coordinators.Shares.Delivery;

/// <summary>
/// A ShareFetch request from its first read to its response. If there are no records for the member, it waits on all its partitions for new
/// or released records, until its deadline or until the connection closes.
/// </summary>
internal sealed class ShareFetchOperation : TimerEntry
{
    private readonly ShareDelivery _delivery;
    private readonly ShareSession _session;
    private readonly ShareFetchLimits _limits;
    private readonly SharedRead[] _reads;
    private readonly Wakeup _wakeup = new();
    private volatile bool _isDue;

    public ShareFetchOperation(
        ShareDelivery delivery, ShareSession session, IReadOnlyList<(Uuid Topic, int Partition)> partitions, in ShareFetchLimits limits)
    {
        _delivery = delivery;
        _session = session;
        _limits = limits;
        // Rotate the partitions, so that each fetch starts with a different one. The session's epoch would skip some for good, because
        // requests that only acknowledge advance it too.
        uint first = limits.Demand.RecordsMax > 0 ? session.CountFetch() : 0;
        int count = partitions.Count;
        _reads = new SharedRead[count];
        for (int index = 0; index < count; index++)
        {
            (Uuid topic, int partition) = partitions[(int)((index + first) % count)];
            _reads[index] = new SharedRead(this, topic, partition) { Limit = session.Settings.ReadLimit };
        }
    }

    public IReadOnlyList<SharedRead> Reads => _reads;

    /// <summary>Whether a single record completes the request.</summary>
    public bool TakesAnything => _limits is { BytesMin: <= 1, BytesMax: > 0, Demand.RecordsMax: > 0 };

    /// <summary>Completes when there is something to return or the wait time expires.</summary>
    public async ValueTask RunAsync(int waitMs, TimerQueue timers, CancellationToken closed)
    {
        _isDue = waitMs <= 0;
        if (!TryRead() && !_isDue && _reads.Length > 0)
        {
            using CancellationTokenRegistration closing = closed.UnsafeRegister(
                static candidate => ((ShareFetchOperation)candidate!).OnDue(), this);
            timers.AddOfRequest(this, waitMs);
            bool isLast;
            do
            {
                if (TryPark()) await _wakeup.WaitAsync().WithoutHostPool();
                isLast = _isDue;
            }
            while (!closed.IsCancellationRequested && !TryRead() && !isLast);
            timers.Cancel(this);
        }

        foreach (SharedRead read in _reads)
        {
            read.Replica?.Counts.Fetched(read.Records.Length, read.Error, isFollower: false);
            read.Replica?.Unpark(read);
            read.Shared?.Leave(this);
        }
    }

    protected internal override void OnDue()
    {
        _isDue = true;
        WakeOnPool();
    }

    /// <summary>Signals that there may be records. The read and the response run on this thread, which must hold no lock.</summary>
    internal void Wake() => _wakeup.Signal();

    /// <summary>Wakes the request on a thread pool thread.</summary>
    internal void WakeOnPool() => Workers.Queue(static fetch => fetch.Wake(), this);

    /// <summary>Acquires the available records for the member; false if there is nothing to return.</summary>
    private bool TryRead()
    {
        if (_session.IsEnded) return true;
        foreach (SharedRead read in _reads) _delivery.Locate(_session, read, this);
        if (_limits.BytesMin > 1 && !_isDue && !Array.Exists(_reads, static read => read.Error != ErrorCode.None)
            && _reads.Sum(read => (long)(read.Shared?.SizeOfNext(read.EndOffset, _limits.BytesMin) ?? 0)) < _limits.BytesMin)
        {
            return false;
        }

        bool hasResult = false;
        int bytesLeft = _limits.BytesMax;
        int recordsLeft = _limits.Demand.RecordsMax;
        foreach (SharedRead read in _reads)
        {
            if (read.Shared is { } shared && recordsLeft > 0 && bytesLeft > 0)
            {
                shared.Read(read, _limits with { BytesMax = bytesLeft, Demand = _limits.Demand with { RecordsMax = recordsLeft } });
                // Ending the session released only the records that the member had acquired until then.
                if (_session.IsEnded && read.Acquired.Count > 0)
                {
                    read.Clear();
                    shared.Release(_session.MemberId);
                }

                bytesLeft -= read.Records.Length;
                recordsLeft -= (int)Math.Min(recordsLeft, read.Acquired.Sum(static range => range.Last - range.First + 1));
            }

            hasResult |= read.Error != ErrorCode.None || read.Acquired.Count > 0;
        }

        return hasResult;
    }

    /// <summary>Parks the request on every partition. False if records arrived since the last read.</summary>
    private bool TryPark() => Array.TrueForAll(
        _reads, static read => read.Replica is not { } replica || replica.TryPark(read, read.ReadableBytes));
}
