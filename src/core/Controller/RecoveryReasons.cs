using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Controller;

/// <summary>
/// Holds the reasons of <see cref="UncleanRecovery"/> until the node logs them. An election that waits is decided again with every report,
/// so its reason is passed on only when it changes.
/// </summary>
internal sealed class RecoveryReasons
{
    private readonly Dictionary<TopicPartition, (int LeaderEpoch, string Reason)> _waiting = [];
    private readonly Dictionary<TopicPartition, string> _unlogged = [];

    public void Add(TopicPartition partition, int leaderEpoch, RecoveryChoice choice)
    {
        if (choice.Reason is not { } reason || _waiting.GetValueOrDefault(partition) == (leaderEpoch, reason)) return;
        _unlogged[partition] = reason;
        if (choice.Leader == PartitionImage.NoLeader) _waiting[partition] = (leaderEpoch, reason);
        else _waiting.Remove(partition);
    }

    public KeyValuePair<TopicPartition, string>[] Take()
    {
        KeyValuePair<TopicPartition, string>[] taken = [.. _unlogged];
        _unlogged.Clear();
        return taken;
    }

    public void Forget() => _waiting.Clear();
}
