using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Policies;
using KafkaCompatBroker.Storage.Remote;
using KafkaCompatBroker.Storage.Segments;
using KafkaCompatBroker.Tiering.Catalog;

namespace KafkaCompatBroker.Tiering.Upkeep;

/// <summary>A copy that has begun and will be retried.</summary>
internal sealed record UnfinishedUpload(LocalSegment Local, UploadableSegment Files, RemoteSegment Segment);

/// <summary>A replica while it leads in one epoch with one log.</summary>
internal sealed class Leadership(IHostedReplica replica, PartitionLog log, int epoch)
{
    public IHostedReplica Replica => replica;

    public PartitionLog Log => log;

    public int Epoch => epoch;

    public UnfinishedUpload? Unfinished { get; set; }

    /// <summary>Whether an attempt to copy a segment is running.</summary>
    public bool IsCopying { get; set; }

    /// <summary>Whether the remote segments of a topic that is no longer tiered have been deleted.</summary>
    public bool HasDeletedAll { get; set; }

    /// <summary>How many remote segments did not fit the epochs of the log at the last expiry.</summary>
    public int DivergentSegments { get; set; }

    /// <summary>The remote segment that held retention back at the last expiry.</summary>
    public FutureSegment? FutureSegment { get; set; }

    public RemoteSegment? ReportedMissing { get; set; }

    public bool IsCurrent => replica.Role.LeaderEpoch == epoch && replica.Log == log;

    /// <summary>Call it after looking at the log and before acting on what was seen: only a leader's log cannot be truncated.</summary>
    public void ThrowIfEnded()
    {
        if (!IsCurrent) throw new OperationCanceledException("The leadership has ended.");
    }
}
