using System.Diagnostics.CodeAnalysis;
using KafkaCompatBroker.Memory;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.RegistryClient;

/// <summary>
/// The one limit on all parsing, comparing and decoding inside a broker. Work runs in turns, of which a sender has one at a time, so one
/// sender cannot keep others waiting. Thread-safe.
/// </summary>
[SuppressMessage("Design", "CA1001", Justification = "The semaphores have no handles, and work may outlive the node's stop.")]
public sealed class SchemaWork(TimeProvider time)
{
    // The work takes pool threads, which the broker needs too.
    private const int TurnsAtOnce = 2;

    // A few seconds, and enough to compare a real schema with hundreds of versions.
    private const long StepsMax = 50_000_000;

    // Senders are told apart by a hash, so they take no memory. Two with the same hash only take turns with each other.
    private const int SenderSlots = 64;

    // Asking for the size of the heap takes a lock, so small work does not.
    private const long UnmeasuredBytes = 4 * 1024 * 1024;

    // For waiting, and again for working. Shorter than the default timeout of the registry, so that the response names the cause.
    private static readonly TimeSpan TimeMax = TimeSpan.FromSeconds(8);

    private readonly SemaphoreSlim _turns = new(TurnsAtOnce);
    private readonly SemaphoreSlim _lookUpTurn = new(1);
    private readonly SemaphoreSlim[] _senders = NewSlots();
    private readonly SemaphoreSlim[] _lookUpSenders = NewSlots();

    /// <summary>By how much one turn may grow the heap.</summary>
    public long BytesMax { get; init; } = MemoryPlan.OfProcess.SchemaWorkBytes;

    /// <summary>Runs work on the calling thread or a pool thread when its turn has come.</summary>
    /// <exception cref="WorkBudgetException">The work, or the wait for its turn, exceeds a limit.</exception>
    /// <exception cref="OperationCanceledException">The sender has left.</exception>
    public Task<T> RunAsync<T>(string sender, Func<WorkBudget, T> work, CancellationToken cancellation) => InTurnAsync(
        _senders[SlotOf(sender)],
        () => InTurnAsync(_turns, () => Task.FromResult(Run(work, cancellation)), cancellation),
        cancellation);

    /// <summary>The same for a look-up, which consumers wait for. It needs no turn unless it parses, and then has one of its own.</summary>
    public async Task<T> LookUpAsync<T>(string sender, Func<WorkBudget, T> work, CancellationToken cancellation)
    {
        try
        {
            return work(new(stepsMax: 0));
        }
        catch (WorkBudgetException)
        {
            return await InTurnAsync(
                _lookUpSenders[SlotOf(sender)],
                () => InTurnAsync(_lookUpTurn, () => Task.FromResult(Run(work, cancellation)), cancellation),
                cancellation).WithoutHostPool();
        }
    }

    private static SemaphoreSlim[] NewSlots() => [.. Enumerable.Range(0, SenderSlots).Select(static _ => new SemaphoreSlim(1))];

    private static uint SlotOf(string sender) => (uint)StringComparer.Ordinal.GetHashCode(sender) % SenderSlots;

    private static async Task<T> InTurnAsync<T>(SemaphoreSlim turns, Func<Task<T>> work, CancellationToken cancellation)
    {
        if (!await turns.EnterAsync(TimeMax, cancellation).WithoutHostPool())
        {
            throw new WorkBudgetException("This broker is busy with other schemas. Try again.", hasGivenUp: true);
        }

        try
        {
            return await work().WithoutHostPool();
        }
        finally
        {
            turns.Release();
        }
    }

    private T Run<T>(Func<WorkBudget, T> work, CancellationToken cancellation)
    {
        long beganTicks = time.GetTimestamp();
        long allocatedBefore = GC.GetAllocatedBytesForCurrentThread();
        long? heapBefore = null;
        return work(new(StepsMax, CheckLimits));

        // It throws instead of returning true, to say which limit it was.
        bool CheckLimits()
        {
            cancellation.ThrowIfCancellationRequested();
            if (time.GetElapsedTime(beganTicks) > TimeMax) throw OverLimit($"{TimeMax.TotalSeconds} seconds");
            long allocated = GC.GetAllocatedBytesForCurrentThread() - allocatedBefore;
            if (allocated < UnmeasuredBytes) return false;

            // The thread's allocations include garbage, and the heap's growth includes other threads. What the work holds is below both.
            long heap = GC.GetTotalMemory(forceFullCollection: false);
            if (heap > MemoryPlan.OfProcess.FullBytes && !MemoryPlan.OfProcess.HasRoom(0)) throw OverLimit("the free memory");
            heapBefore ??= heap - allocated;
            return Math.Min(allocated, heap - heapBefore.Value) > BytesMax ? throw OverLimit($"{BytesMax >> 20} MiB of memory") : false;
        }

        static WorkBudgetException OverLimit(string limit) => new($"The work takes more than {limit}.", hasGivenUp: true);
    }
}
