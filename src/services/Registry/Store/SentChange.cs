using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.Commands;
using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>
/// A change that the leader may have appended. Its records can only be at one offset, so it may be sent again while nothing is committed
/// there. Deciding again is safe only when something else is: "delete the latest version" would otherwise delete a second one.
/// </summary>
internal sealed record SentChange(Uuid TopicId, long Offset, Outcome Outcome)
{
    /// <summary>Whether the records were committed; null while the topic has no committed record at their offset.</summary>
    /// <exception cref="RegistryException">The topic no longer shows it.</exception>
    public async Task<bool?> IsCommittedAsync(SchemasTopic topic, Snapshot snapshot)
    {
        if (snapshot.Leader is not { } leader || leader.TopicId != TopicId || snapshot.EndOffset < Offset) throw Unknown();
        if (snapshot.EndOffset == Offset) return null;
        List<bool> matches = [];
        if (await topic.FetchAsync(leader, Offset, Compare).WithoutHostPool() == Offset)
        {
            throw new IOException($"Broker {leader.Id} has no records at offset {Offset} yet.");
        }

        // Compaction may have removed some of them.
        return matches.Count == 0 ? throw Unknown() : !matches.Contains(false);

        void Compare(long offset, StoreRecord found)
        {
            if (offset - Offset >= Outcome.Records.Count) return;
            StoreRecord sent = Outcome.Records[(int)(offset - Offset)];
            matches.Add(sent.Key.AsSpan().SequenceEqual(found.Key) && sent.Value.AsSpan().SequenceEqual(found.Value));
        }
    }

    private RegistryException Unknown() => new(
        RegistryError.StoreError,
        $"It is not known whether the change took effect: the topic no longer has offset {Offset}. Read the state before you repeat it.");
}
