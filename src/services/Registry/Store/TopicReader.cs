using KafkaCompatBroker.Client;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>The state after all records below an offset.</summary>
/// <param name="Leader">The broker from which the records were read; null while there is no topic.</param>
/// <param name="EndOffset">The offset of the next record.</param>
/// <param name="ReadAtTicks">Every write that was acknowledged before this time is included.</param>
/// <param name="BadRecords">How many of the records had a problem.</param>
internal sealed record Snapshot(RegistryState State, TopicLeader? Leader, long EndOffset, long ReadAtTicks, int BadRecords = 0);

/// <summary>
/// Reads the schemas topic when a request needs it, and never in the background. Requests that wait at the same time share one read.
/// Thread-safe.
/// </summary>
internal sealed class TopicReader(SchemasTopic topic, RegistryNode node)
{
    private const int LoggedProblemsMax = 20;

    private readonly SemaphoreSlim _turn = new(1, 1);
    private volatile Snapshot? _latest;

    /// <summary>Null until the topic has been read once.</summary>
    public Snapshot? Latest => _latest;

    /// <summary>
    /// Returns a snapshot with every write that was acknowledged before the call. Throws as <see cref="SchemasTopic"/> does.
    /// </summary>
    public async Task<Snapshot> CatchUpAsync(CancellationToken cancellation)
    {
        long calledTicks = node.Time.GetTimestamp();
        await _turn.EnterAsync(cancellation).WithoutHostPool();
        try
        {
            return _latest is { } shared && shared.ReadAtTicks > calledTicks ? shared : _latest = await ReadAsync().WithoutHostPool();
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<Snapshot> ReadAsync()
    {
        long nowTicks = node.Time.GetTimestamp();
        if (topic.FindLeader() is not { } leader)
        {
            await topic.ConfirmMissingAsync().WithoutHostPool();
            return new(RegistryState.Empty, null, 0, nowTicks);
        }

        long end = await topic.FindOffsetAsync(leader, OffsetListing.Latest).WithoutHostPool();
        if (!leader.IsCompacted && await topic.IsUsedAsync(leader).WithoutHostPool()) throw topic.NotCompacted();
        if (_latest?.Leader != leader) await topic.DemandOtherPartitionsUnusedAsync(leader).WithoutHostPool();
        (RegistryState state, long offset, int badRecords) = _latest is { } known && CanContinue(known, leader, end)
            ? (known.State, known.EndOffset, known.BadRecords)
            : (RegistryState.Empty, await topic.FindOffsetAsync(leader, OffsetListing.Earliest).WithoutHostPool(), 0);
        List<string> problems = [];
        int logged = 0;
        long expected = offset;
        bool hasReadAll = offset > 0 && ReferenceEquals(state, _latest?.State);
        while (offset < end) offset = await topic.FetchAsync(leader, offset, Apply).WithoutHostPool();
        if (state.HasRedpandaKeys && _latest?.State.HasRedpandaKeys != true)
        {
            RegistryLog.RedpandaKeys(node.Logger, node.Config.Registry.Topic);
        }
        return new(state, leader, offset, nowTicks, badRecords);

        void Apply(long recordOffset, StoreRecord record)
        {
            hasReadAll &= recordOffset == expected++;
            state = state.Apply(record, problems, guardsIds: hasReadAll);
            if (problems is [var problem] && logged++ < LoggedProblemsMax)
            {
                RegistryLog.BadRecord(node.Logger, recordOffset, node.Config.Registry.Topic, problem);
            }

            badRecords += problems.Count;
            problems.Clear();
        }
    }

    // A new leader may have been elected uncleanly, and after a long pause compaction may have removed tombstones that were never read.
    private bool CanContinue(Snapshot known, TopicLeader leader, long end) => known.Leader == leader
        && (end == known.EndOffset
            || (end > known.EndOffset && node.Time.GetElapsedTime(known.ReadAtTicks).TotalMilliseconds < leader.TombstoneMs / 2));
}
