using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Coordinators;

/// <summary>
/// One step of a shard (a command, an expired deadline or a metadata change): its time and its results. The coordinator runtime appends the
/// records as one batch, applies them, and sends the responses once the log is committed up to that batch. If the append fails, nothing is
/// applied and each response is replaced by the error.
/// </summary>
/// <param name="nowMs">Monotonic time in milliseconds; the scale of every deadline.</param>
/// <param name="wallClockMs">Time since the Unix epoch in milliseconds; the scale of every timestamp in a record.</param>
public sealed class ShardStep(long nowMs, long wallClockMs)
{
    // Allocated on demand: most steps only respond to one request.
    private List<CoordinatorRecord>? _records;
    private List<Reply>? _replies;
    private List<ShardEffect>? _effects;

    /// <summary>Monotonic time in milliseconds.</summary>
    public long NowMs { get; } = nowMs;

    /// <summary>Time since the Unix epoch in milliseconds.</summary>
    public long WallClockMs { get; } = wallClockMs;

    /// <summary><see cref="ExpiryTime.EarliestMs"/>. The runtime sets it for the steps that handle deadlines.</summary>
    public long EarliestWallClockMs { get; set; } = wallClockMs;

    /// <summary>Records to append, in order.</summary>
    public IReadOnlyList<CoordinatorRecord> Records => _records ?? (IReadOnlyList<CoordinatorRecord>)[];

    /// <summary>The requests that this step has responded to.</summary>
    public IReadOnlyList<Reply> Replies => _replies ?? (IReadOnlyList<Reply>)[];

    /// <summary>The actions that the coordinator runtime runs once the records are committed.</summary>
    public IReadOnlyList<ShardEffect> Effects => _effects ?? (IReadOnlyList<ShardEffect>)[];

    /// <summary>Producer of the transaction to which the records belong; -1 when they are not transactional.</summary>
    public long ProducerId { get; private set; } = -1;

    /// <summary>Epoch of that producer.</summary>
    public short ProducerEpoch { get; private set; } = -1;

    /// <summary>Appends a record.</summary>
    public void Write(in CoordinatorRecord record) => (_records ??= []).Add(record);

    /// <summary>Makes room for the first records at once, so that their list need not grow step by step.</summary>
    internal void ExpectRecords(int count) => _records ??= new(count);

    /// <summary>Makes every record of this step part of a transaction.</summary>
    public void MarkTransactional(long producerId, short producerEpoch)
    {
        ProducerId = producerId;
        ProducerEpoch = producerEpoch;
    }

    /// <summary>Sets the response to a pending request.</summary>
    public void Respond<TResponse>(Reply<TResponse> reply, TResponse response)
        where TResponse : class
    {
        if (reply.Response is not null) throw new InvalidOperationException("The request already has a response.");
        reply.Response = response;
        (_replies ??= new(1)).Add(reply);
    }

    /// <summary>Requests an action outside the shard.</summary>
    public void AddEffect(ShardEffect effect) => (_effects ??= []).Add(effect);

    /// <summary>
    /// The distance to a stored time, for a pause between two pieces of work. A time ahead counts too: the clock was set back, or the
    /// previous coordinator's was fast. Never use it to expire something.
    /// </summary>
    public long MsSince(long timestampMs) => Math.Abs(WallClockMs - timestampMs);

    /// <summary>Whether something that lives for so long from a Unix time on has expired.</summary>
    public bool HasExpired(long sinceMs, long lifetimeMs) =>
        new ExpiryTime(WallClockMs, EarliestWallClockMs, WallClockMs, NowMs).For(lifetimeMs) - sinceMs >= lifetimeMs;
}
