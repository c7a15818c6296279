using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Quorum;

/// <summary>The files of the metadata log.</summary>
internal sealed record MetadataLogFiles(
    RaftLogAdapter Log, SnapshotStore Snapshots, QuorumStateFile QuorumState, string AcceptPath, UndoneRecords Undone, IFileStore Store,
    FailingWork Failing)
{
    /// <summary>
    /// Adds the records or snapshot bytes to a response just before it is sent, so that it includes what was appended while it waited.
    /// </summary>
    /// <exception cref="MetadataDamageException">The bytes are damaged.</exception>
    public RaftResponse WithBytes(RaftResponse response, int bytesMax, MetadataLogOptions options)
    {
        switch (response)
        {
            case RaftFetchResponse { ReadFrom: { } offset } fetch:
                return fetch with { Entries = Log.Read(offset, Math.Clamp(bytesMax, 0, options.Raft.FetchBytesMax)) };
            case RaftFetchSnapshotResponse { IsToBeRead: true } piece:
                if (Snapshots.ReadPiece(
                    piece.Snapshot, piece.Position, Math.Clamp(bytesMax, 1, options.SnapshotPieceBytesMax)) is not { } read)
                {
                    return piece.WithError(RaftError.SnapshotNotFound);
                }

                return read.Bytes.Length == 0 ? piece.WithError(RaftError.PositionOutOfRange) : piece.WithPiece(read.SizeBytes, read.Bytes);
            default:
                return response;
        }
    }
}
