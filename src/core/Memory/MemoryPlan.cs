namespace KafkaCompatBroker.Memory;

/// <summary>
/// Divides the heap. A few budgets are fixed, and client state takes what it needs up to its ceiling. The budgets for buffers shrink
/// together to what is left. A very large item has no budget, and must ask <see cref="HasRoom"/>. Thread-safe.
/// </summary>
public sealed class MemoryPlan(long heapBytes, int processors)
{
    private const long MiB = 1024 * 1024;

    private long _stateBytes;
    private double _factor;

    /// <summary>The runtime reads the limit of a container, and allows its heap three quarters of it.</summary>
    public static MemoryPlan OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, Environment.ProcessorCount);

    public long HeapBytes => heapBytes;

    /// <summary>The count for whatever exists once per processor. A container without a CPU limit sees all of its host's.</summary>
    public int Processors { get; } = (int)Math.Min(processors, Math.Max(2, heapBytes / (32 * MiB)));

    /// <summary>The default of state.memory.bytes.</summary>
    public long StateBytes => heapBytes / 2;

    public long QuotaBytes => heapBytes / 100;

    /// <summary>For what the measurement of consumer lag remembers.</summary>
    public long LagBytes => Math.Min(heapBytes / 100, 16 * MiB);

    /// <summary>For the totals of each client's traffic. A client takes about 400 bytes.</summary>
    public long ClientTrafficBytes => Math.Min(heapBytes / 200, 8 * MiB);

    public long FetchSessionBytes => heapBytes / 24;

    public long RemoteReadBytes => Math.Clamp(heapBytes / 16, 4 * MiB, 64 * MiB);

    /// <summary>How many arrays of each size are kept for the codecs. One of each size takes 8 MiB in all.</summary>
    public int CodecArrays => (int)Math.Clamp(heapBytes / (128 * MiB), 1, 32);

    /// <summary>Each thread keeps a megabyte of small arrays, and a twelfth of the heap is left for garbage.</summary>
    public long RuntimeBytes => (Processors * MiB) + (CodecArrays * 8 * MiB) + (heapBytes / 12);

    /// <summary>The young generation, out of that twelfth. A collection stops all processors, so more of them need fewer.</summary>
    public long YoungBytes => Math.Min(Math.Min(Processors * 4 * MiB, 128 * MiB), heapBytes / 48);

    public long FixedBytes => QuotaBytes + LagBytes + ClientTrafficBytes + FetchSessionBytes + RemoteReadBytes + RuntimeBytes;

    /// <summary>Clients, followers and controller listeners each have this budget, and that of <see cref="MessageBytes"/>.</summary>
    public long RequestBytes => Math.Min(heapBytes / 8, 512 * MiB);

    public long MessageBytes => heapBytes / 12;

    /// <summary>Twice <see cref="UnreadBytes"/>, so that clients which stop reading cannot keep it spent.</summary>
    public long RecordReadBytes => 2 * UnreadBytes;

    public long SendBufferBytes => heapBytes / 12;

    /// <summary>When the four budgets above hold this much together, each is limited to a quarter of its size.</summary>
    public long CommonBytes => heapBytes / 5;

    public long FollowerBytes => heapBytes / 16;

    public long IdleBufferBytes => heapBytes / 16;

    public long CleanerBytes => Math.Min(heapBytes / 12, 128 * MiB);

    /// <summary>The most that the budgets for buffers can hold at once before they shrink.</summary>
    public long ShrinkingBytes => CommonBytes + (((3 * (RequestBytes + MessageBytes)) + RecordReadBytes + SendBufferBytes) / 4)
        + Headroom(RequestBytes + MessageBytes, isOfClients: true) + (2 * Headroom(RequestBytes + MessageBytes, isOfClients: false))
        + FollowerBytes + IdleBufferBytes + CleanerBytes;

    /// <summary>Responses that clients have stopped reading. They count against the budgets above too.</summary>
    public long UnreadBytes => Math.Min(heapBytes / 8, 256 * MiB);

    /// <summary>Mapped segments are outside the heap, in the last quarter of the container.</summary>
    public long MappingBytes => Math.Min(heapBytes / 8, 128 * MiB);

    /// <summary>For the receive buffers that the kernel enlarges. They are in the last quarter too, where cgroup v2 counts them.</summary>
    public long SocketBytes => heapBytes / 12;

    /// <summary>
    /// Records from the disk wait in the page cache until they are sent, and that is small when the heap is. From a container of 1 GiB on,
    /// this holds a consumer's whole default response of 50 MiB.
    /// </summary>
    public long LoadedRecordBytes => heapBytes / 12;

    /// <summary>Each holds 64 KiB outside the heap. With fewer, stalled handshakes would take places faster than they are freed.</summary>
    public int Handshakes => (int)Math.Clamp(heapBytes / MiB, 384, 2048);

    /// <summary>Whether the program may stay resident. A container below 1 GiB needs its memory more.</summary>
    public bool KeepsCodeResident => heapBytes >= 768 * MiB;

    /// <summary>From this size on, an allocation must ask <see cref="HasRoom"/>.</summary>
    public long VeryLargeBytes => heapBytes / 32;

    /// <summary>The largest request, and the limit for the large buffers of all decompressions.</summary>
    public long LargestItemBytes => heapBytes / 6;

    public long SchemaWorkBytes => Math.Min(heapBytes / 4, 256 * MiB);

    /// <summary>For the snapshots of the cluster that the console's sessions keep.</summary>
    public long ConsoleBytes => heapBytes / 12;

    /// <summary>For the result of the last step of each replay in the console, which has the offsets of every partition.</summary>
    public long ReplayResultBytes => heapBytes / 256;

    /// <summary>Very large items may fill the heap up to here. The rest is for the other threads.</summary>
    public long FullBytes => heapBytes / 6 * 5;

    /// <summary>How far small requests may exceed a budget, so that they do not wait behind large ones.</summary>
    public static long Headroom(long budgetBytes, bool isOfClients) => budgetBytes / (isOfClients ? 2 : 8);

    /// <summary>The most that a pool of client state may hold with all its reserves. A small pool still has room for what exists.</summary>
    public long StateCeilingBytes(long poolBytes) => Math.Max(poolBytes, StateBytes) / 10 * 13;

    /// <summary>Beyond this, two thirds of the heap by default, a node may lack the room to load another shard.</summary>
    public static long StateOverflowBytes(long ceilingBytes) => ceilingBytes / 130 * 134;

    /// <summary>Counts the client state of a node of this process, or gives it back if negative.</summary>
    public void AddState(long bytes) => _factor = FactorBeside(Interlocked.Add(ref _stateBytes, bytes));

    /// <summary>The present size of a budget for buffers.</summary>
    public long Shrink(long bytes) => (long)(bytes * (_factor > 0 ? _factor : _factor = FactorBeside(0)));

    /// <summary>Near its limit the runtime fails allocations for which garbage would make room, so this may collect first.</summary>
    public bool HasRoom(long bytes)
    {
        if (GC.GetTotalMemory(forceFullCollection: false) + bytes < heapBytes / 4 * 3) return true;
        if (bytes < FullBytes) GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
        return GC.GetTotalMemory(forceFullCollection: false) + bytes <= FullBytes;
    }

    // The floor is reached only where the user has allowed more state.
    private double FactorBeside(long stateBytes) => Math.Clamp((double)(heapBytes - FixedBytes - stateBytes) / ShrinkingBytes, 0.02, 1);
}
