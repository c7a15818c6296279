using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>The attempts of one request to commit its change, which takes effect at most once.</summary>
/// <param name="decide">Decides the request on a state.</param>
internal sealed class TopicWriter(SchemasTopic topic, TopicReader reader, OtherRegistries others, Func<RegistryState, Task<Outcome>> decide)
{
    /// <summary>The change that is committed, or may be; null while nothing can have been appended.</summary>
    public SentChange? Sent { get; private set; }

    /// <summary>Returns when the change is committed, or is no longer needed. Throws as <see cref="SchemasTopic"/> does.</summary>
    public async Task<Outcome> AttemptAsync(CancellationToken cancellation)
    {
        if (Sent is null) topic.DemandNotCopied();
        if (Sent is null) await others.DemandNoneAsync().WithoutHostPool();
        Snapshot snapshot = await reader.CatchUpAsync(cancellation).WithoutHostPool();
        if (Sent is not null && await Sent.IsCommittedAsync(topic, snapshot).WithoutHostPool() is { } isCommitted)
        {
            if (isCommitted) return Sent.Outcome;
            Sent = null;
            throw new IOException("Another change came first.");
        }

        Outcome outcome = Sent?.Outcome ?? await decide(snapshot.State).WithoutHostPool();
        if (outcome.Records.Count == 0) return outcome;
        if (snapshot.Leader is not { IsCompacted: true } leader)
        {
            await (snapshot.Leader is null ? topic.CreateAsync() : topic.AdoptAsync()).WithoutHostPool();
            throw new IOException("The topic of the registry is being created.");
        }

        await AppendAsync(leader, new(leader.TopicId, snapshot.EndOffset, outcome)).WithoutHostPool();

        // So that look-ups by id see the change at once. It is committed even if this read fails.
        Task reading = reader.CatchUpAsync(cancellation);
        await reading.SuppressThrowing();
        return outcome;
    }

    private async Task AppendAsync(TopicLeader leader, SentChange change)
    {
        SentChange? earlier = Sent;
        Sent = change;
        try
        {
            if (await topic.TryAppendAsync(leader, change.Offset, change.Outcome.Records).WithoutHostPool()) return;
        }
        catch (RegistryException)
        {
            Sent = earlier;
            throw;
        }

        // The conflict may be with an earlier attempt of this change.
        Sent = earlier;
        throw new IOException("A change is not committed yet, because a replica of the topic is behind, or another change came first.");
    }
}
