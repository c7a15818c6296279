namespace KafkaCompatBroker.Raft;

/// <summary>Requests a chunk of the snapshot that the leader named in a fetch response (KIP-630).</summary>
/// <param name="CorrelationId">Chosen by the follower.</param>
/// <param name="Source">The follower.</param>
/// <param name="Destination">The leader.</param>
/// <param name="Replica">The follower's replica key.</param>
/// <param name="Epoch">The follower's epoch.</param>
/// <param name="Position">First byte wanted: as many as the follower has.</param>
public sealed record RaftFetchSnapshotRequest(
    long CorrelationId, int Source, int Destination, ReplicaKey Replica, int Epoch, LogPosition Snapshot, long Position)
    : RaftMessage(CorrelationId, Source, Destination);

/// <summary>The response to <see cref="RaftFetchSnapshotRequest"/>.</summary>
/// <param name="CorrelationId">That of the request.</param>
/// <param name="Source">The responding node.</param>
/// <param name="Destination">The follower.</param>
/// <param name="Error">Why the request failed.</param>
/// <param name="Epoch">The responding node's epoch.</param>
/// <param name="LeaderId">Leader known to it, or -1.</param>
public sealed record RaftFetchSnapshotResponse(long CorrelationId, int Source, int Destination, RaftError Error, int Epoch, int LeaderId)
    : RaftResponse(CorrelationId, Source, Destination, Error, Epoch, LeaderId)
{
    /// <summary>The requested snapshot.</summary>
    public LogPosition Snapshot { get; init; }

    /// <summary>The position of <see cref="Bytes"/> in the snapshot.</summary>
    public long Position { get; init; }

    /// <summary>Bytes of the whole snapshot.</summary>
    public long Size { get; init; }

    /// <summary>The piece; it need not be whole batches.</summary>
    public ReadOnlyMemory<byte> Bytes { get; init; }

    /// <summary>
    /// Set in an outgoing response: the driver calls <see cref="WithPiece"/> or <see cref="WithError"/> just before it sends, with <see
    /// cref="RaftError.SnapshotNotFound"/> when the snapshot is gone and <see cref="RaftError.PositionOutOfRange"/> when <see
    /// cref="Position"/> is not inside it.
    /// </summary>
    public bool IsToBeRead { get; init; }

    /// <summary>This response with the bytes that were read.</summary>
    public RaftFetchSnapshotResponse WithPiece(long size, ReadOnlyMemory<byte> bytes) =>
        this with { IsToBeRead = false, Size = size, Bytes = bytes };

    /// <summary>This response with an error, when nothing can be read.</summary>
    public RaftFetchSnapshotResponse WithError(RaftError error) => this with { IsToBeRead = false, Error = error };
}
