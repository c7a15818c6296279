using System.Collections.Concurrent;
using System.Globalization;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>A replica on a broker that is down, in the incarnation that has ended.</summary>
public readonly record struct AbsentReplica(TopicIdPartition Partition, int BrokerId, long BrokerEpoch);

/// <summary>
/// Where the logs of this broker ended when other brokers went down. Their replicas have no later acknowledged record, so an election
/// after a power cut need not wait for them. Every log directory has the list in a file while it is not empty; without it the election
/// waits. Thread-safe.
/// </summary>
public sealed class AbsentReplicas
{
    private readonly IReadOnlyList<LogDirectory> _directories;
    private readonly ConcurrentDictionary<AbsentReplica, long> _ends = new();
    private readonly ConcurrentDictionary<LogDirectory, bool> _unwritten = new();

    internal AbsentReplicas(IReadOnlyList<LogDirectory> directories) => _directories = directories;

    public IReadOnlyDictionary<AbsentReplica, long> Ends => _ends;

    /// <summary>Adds the replicas that are not listed yet, and removes others. Does not wait for the disks.</summary>
    public void Change(IEnumerable<(AbsentReplica Replica, long EndOffset)> added, IEnumerable<AbsentReplica> removed)
    {
        bool hasChanged = false;
        foreach ((AbsentReplica replica, long endOffset) in added) hasChanged |= _ends.TryAdd(replica, endOffset);
        foreach (AbsentReplica replica in removed) hasChanged |= _ends.TryRemove(replica, out _);
        foreach (LogDirectory directory in hasChanged ? _directories : [])
        {
            if (_unwritten.TryAdd(directory, true)) directory.Environment.Lane.Post(() => Write(directory));
        }
    }

    internal void Load(LogDirectory directory)
    {
        foreach (((string name, int partition), long end) in directory.AbsentEnds.AtStart)
        {
            if (name.Split(':') is [var topic, var broker, var epoch] && Uuid.TryParse(topic, out Uuid topicId)
                && int.TryParse(broker, CultureInfo.InvariantCulture, out int brokerId)
                && long.TryParse(epoch, CultureInfo.InvariantCulture, out long brokerEpoch))
            {
                _ends.AddOrUpdate(new(new(topicId, partition), brokerId, brokerEpoch), end, (_, other) => Math.Max(end, other));
            }
        }
    }

    private void Write(LogDirectory directory) => directory.AttemptUntilDone("write the list of absent replicas", () =>
    {
        _unwritten.TryRemove(directory, out _);
        directory.AbsentEnds.Write(_ends.Select(static entry => KeyValuePair.Create(KeyOf(entry.Key), entry.Value)));
    });

    private static (string, int) KeyOf(AbsentReplica replica) =>
        (FormattableString.Invariant($"{replica.Partition.TopicId}:{replica.BrokerId}:{replica.BrokerEpoch}"), replica.Partition.Partition);
}
