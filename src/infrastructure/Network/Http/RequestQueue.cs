using System.Net;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Http;

/// <summary>
/// Limits the work of some routes: how many requests run at once, and how much processor time they use. Addresses take turns, so one that
/// sends many requests delays another by one request only. A request whose client has left is dropped. Thread-safe.
/// </summary>
/// <param name="concurrency">How many requests run at once.</param>
/// <param name="processorShare">The part of one processor that they may use in the long run; null for no limit.</param>
public sealed class RequestQueue(int concurrency, double? processorShare, TimeProvider time)
{
    /// <summary>Requests of one address that may wait; a further one gets a 503.</summary>
    internal const int WaitingPerAddressMax = 64;

    /// <summary>Processor time that may be used at once after a quiet period: several scrapes of a large node.</summary>
    internal static readonly TimeSpan Burst = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();

    // In the order of their turns.
    private readonly OrderedDictionary<IPAddress, List<Completion>> _waiting = [];
    private int _running;
    private TimeSpan _credit = Burst;
    private long _creditTicks = time.GetTimestamp();

    internal static HttpResponse Busy => HttpResponse.Of(503, "Too many requests are waiting.\n") with { Headers = ["Retry-After: 1"] };

    /// <summary>Runs work for a request on a pool thread when its turn has come; gives a 503 when too many are waiting.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled before that.</exception>
    public async Task<HttpResponse?> RunAsync(HttpRequest request, HttpGuard work, CancellationToken cancellation)
    {
        Completion turn = new();
        if (!TryEnqueue(request.RemoteAddress, turn)) return Busy;
        using (cancellation.Register(() => Withdraw(request.RemoteAddress, turn))) await turn.Task.WithoutHostPool();

        ProcessorTime used = new();
        try
        {
            await Task.Delay(Charge(TimeSpan.Zero), time, cancellation).OnWorker().WithoutHostPool();
            await Workers.Switch();
            cancellation.ThrowIfCancellationRequested();
            return await used.MeasureAsync(() => work(request, cancellation)).WithoutHostPool();
        }
        finally
        {
            Charge(used.Elapsed);
            PassTurn();
        }
    }

    /// <summary>Takes processor time from the credit, and gives how long it takes until that is no longer negative.</summary>
    internal TimeSpan Charge(TimeSpan used)
    {
        if (processorShare is not { } share) return TimeSpan.Zero;
        lock (_gate)
        {
            long nowTicks = time.GetTimestamp();
            TimeSpan earned = _credit + (time.GetElapsedTime(_creditTicks, nowTicks) * share);
            // The debt is capped, because time in which the whole process stood still counts as used.
            _credit = TimeSpan.FromTicks(Math.Max(Math.Min(earned.Ticks, Burst.Ticks) - used.Ticks, -Burst.Ticks));
            _creditTicks = nowTicks;
            return _credit < TimeSpan.Zero ? -_credit / share : TimeSpan.Zero;
        }
    }

    private bool TryEnqueue(IPAddress address, Completion turn)
    {
        lock (_gate)
        {
            if (_running < concurrency)
            {
                _running++;
                turn.SetResult();
                return true;
            }

            if (!_waiting.TryGetValue(address, out List<Completion>? turns)) _waiting.Add(address, turns = []);
            if (turns.Count == WaitingPerAddressMax) return false;
            turns.Add(turn);
            return true;
        }
    }

    private void Withdraw(IPAddress address, Completion turn)
    {
        lock (_gate)
        {
            if (!_waiting.TryGetValue(address, out List<Completion>? turns) || !turns.Remove(turn)) return;
            if (turns.Count == 0) _waiting.Remove(address);
            turn.SetCanceled();
        }
    }

    private void PassTurn()
    {
        lock (_gate)
        {
            if (_waiting.Count == 0)
            {
                _running--;
                return;
            }

            (IPAddress address, List<Completion> turns) = _waiting.GetAt(0);
            _waiting.RemoveAt(0);
            turns[0].SetResult();
            turns.RemoveAt(0);
            if (turns.Count > 0) _waiting.Add(address, turns);
        }
    }
}
