using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Storage;

namespace KafkaCompatBroker.Broker.Partitions;

/// <summary>Counts the traffic of one topic on this broker since the broker started. Thread-safe.</summary>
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

    /// <summary>Counts an attempt to append to one partition.</summary>
    public void Produced(in AppendOutcome outcome, int bytes)
    {
        Interlocked.Increment(ref _produces);
        if (outcome.Error == ErrorCode.MessageTooLarge) Interlocked.Add(ref _bytesRejected, bytes);
        if (outcome.Error != ErrorCode.None || outcome.IsDuplicate) return;

        long records = outcome.LastOffset - outcome.BaseOffset + 1;
        Interlocked.Add(ref _recordsIn, records);
        Interlocked.Add(ref _bytesIn, outcome.RebuiltBytes > 0 ? outcome.RebuiltBytes : bytes);
        if (outcome.RebuiltBytes > 0) Interlocked.Add(ref _recordsConverted, records);
    }

    /// <summary>Counts bytes that a local follower fetched from its leader.</summary>
    public void Copied(int bytes) => Interlocked.Add(ref _replicationBytesIn, bytes);

    /// <summary>Counts an append that failed with an error which clients are not expected to handle.</summary>
    public void ProduceFailed() => Interlocked.Increment(ref _failedProduces);

    /// <summary>Counts the fetch of one partition, with its record bytes or its error.</summary>
    public void Fetched(int bytes, ErrorCode error, bool isFollower)
    {
        Interlocked.Increment(ref _fetches);
        if (bytes > 0)
        {
            Interlocked.Add(ref isFollower ? ref _replicationBytesOut : ref _bytesOut, bytes);
        }
        else if (error is ErrorCode.KafkaStorageError or ErrorCode.CorruptMessage or ErrorCode.UnknownServerError)
        {
            Interlocked.Increment(ref _failedFetches);
        }
    }

    /// <summary>Counts an ISR change that the controller accepted for a partition that this broker leads.</summary>
    public void InSyncChanged(bool areFewer) => Interlocked.Increment(ref areFewer ? ref _isrShrinks : ref _isrExpands);

    /// <summary>The current counts.</summary>
    public TopicTraffic Read() => new(
        Interlocked.Read(ref _recordsIn), Interlocked.Read(ref _bytesIn), Interlocked.Read(ref _bytesOut), Interlocked.Read(ref _produces),
        Interlocked.Read(ref _fetches), Interlocked.Read(ref _failedProduces), Interlocked.Read(ref _isrShrinks),
        Interlocked.Read(ref _isrExpands), Interlocked.Read(ref _failedFetches), Interlocked.Read(ref _bytesRejected),
        Interlocked.Read(ref _recordsConverted), Interlocked.Read(ref _replicationBytesIn), Interlocked.Read(ref _replicationBytesOut));
}
