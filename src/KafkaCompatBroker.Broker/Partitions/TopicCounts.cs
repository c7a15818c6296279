using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Counts what goes through the replicas of one topic on this broker, from its start on. Any thread.</summary>
public sealed class TopicCounts
{
    private long _recordsIn;
    private long _bytesIn;
    private long _bytesOut;
    private long _produces;
    private long _fetches;
    private long _failedProduces;
    private long _isrShrinks;
    private long _isrExpands;
    private long _failedFetches;
    private long _bytesRejected;
    private long _recordsConverted;
    private long _replicationBytesIn;
    private long _replicationBytesOut;

    /// <summary>So many bytes were to be appended to one partition.</summary>
    public void Produced(in AppendOutcome outcome, int bytes)
    {
        Interlocked.Increment(ref _produces);
        if (outcome.Error == ErrorCode.MessageTooLarge)
            Interlocked.Add(ref _bytesRejected, bytes);
        if (outcome.Error != ErrorCode.None || outcome.IsDuplicate)
            return;

        long records = outcome.LastOffset - outcome.BaseOffset + 1;
        Interlocked.Add(ref _recordsIn, records);
        Interlocked.Add(ref _bytesIn, outcome.RebuiltBytes > 0 ? outcome.RebuiltBytes : bytes);
        if (outcome.RebuiltBytes > 0)
            Interlocked.Add(ref _recordsConverted, records);
    }

    /// <summary>A follower here got so many bytes from its leader.</summary>
    public void Copied(int bytes) => Interlocked.Add(ref _replicationBytesIn, bytes);

    /// <summary>An append failed for a reason that the broker has to answer for.</summary>
    public void ProduceFailed() => Interlocked.Increment(ref _failedProduces);

    /// <summary>A fetch asked for one partition, and got so many bytes of records or an error.</summary>
    public void Fetched(int bytes, ErrorCode error, bool isFollower)
    {
        Interlocked.Increment(ref _fetches);
        if (bytes > 0)
            Interlocked.Add(ref isFollower ? ref _replicationBytesOut : ref _bytesOut, bytes);
        else if (error is ErrorCode.KafkaStorageError or ErrorCode.CorruptMessage or ErrorCode.UnknownServerError)
            Interlocked.Increment(ref _failedFetches);
    }

    /// <summary>The controller accepted other in-sync replicas of a partition that is led here.</summary>
    public void InSyncChanged(bool areFewer) => Interlocked.Increment(ref areFewer ? ref _isrShrinks : ref _isrExpands);

    /// <summary>The counts now.</summary>
    public TopicTraffic Read() => new(
        Interlocked.Read(ref _recordsIn), Interlocked.Read(ref _bytesIn), Interlocked.Read(ref _bytesOut), Interlocked.Read(ref _produces),
        Interlocked.Read(ref _fetches), Interlocked.Read(ref _failedProduces), Interlocked.Read(ref _isrShrinks),
        Interlocked.Read(ref _isrExpands), Interlocked.Read(ref _failedFetches), Interlocked.Read(ref _bytesRejected),
        Interlocked.Read(ref _recordsConverted), Interlocked.Read(ref _replicationBytesIn), Interlocked.Read(ref _replicationBytesOut));
}
