using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Quorum;

/// <summary>
/// A pending append to the metadata log; its task completes when the records are committed and applied. They were generated from the state
/// in one leader epoch and must not be written in another.
/// </summary>
internal sealed class WaitingAppend(IReadOnlyList<ProposedBatch> batches, int epoch)
{
    private readonly Completion<long> _completion = new();

    public IReadOnlyList<ProposedBatch> Batches { get; } = batches;

    public int Epoch { get; } = epoch;

    /// <summary>Aborts a transaction that was left open.</summary>
    public static WaitingAppend AbortTransaction(int epoch, long wallClockMs) =>
        new(ProposedBatch.Encode([(new AbortTransactionRecord(), 0)], atomic: true, wallClockMs), epoch);

    public Task<long> Task => _completion.Task;

    public void Complete(long lastOffset) => _completion.TrySetResult(lastOffset);

    public void Fail(Exception reason) => _completion.TrySetException(reason);
}

/// <summary>One batch of an append: the bytes that are written and what a reader will decode from them.</summary>
/// <param name="Bytes">The batch, without its offset and epoch.</param>
/// <param name="Records">Its records as they will be read back.</param>
/// <param name="TimestampMs">Time of the records.</param>
internal sealed record ProposedBatch(byte[] Bytes, IReadOnlyList<IMessage> Records, long TimestampMs)
{
    private const int BatchBytesMax = 1024 * 1024;
    private const int BatchRecordsMax = 10_000;

    /// <summary>Encodes records into one batch, or into several when they need not stay together and are many.</summary>
    public static IReadOnlyList<ProposedBatch> Encode(
        IReadOnlyList<(IMessage Record, short Version)> records, bool atomic, long timestampMs)
    {
        var batches = new List<ProposedBatch>();
        var frames = new List<byte[]>();
        var bytes = 0;
        foreach (var (record, version) in records)
        {
            var frame = MetadataRecordFrame.Write(record, version);
            if (!atomic && frames.Count > 0 && (frames.Count == BatchRecordsMax || bytes + frame.Length > BatchBytesMax)) Cut();
            frames.Add(frame);
            bytes += frame.Length;
        }
        Cut();
        return batches;

        void Cut()
        {
            // Apply the records as decoded from the written bytes, not the originals: the leader's state must equal the result of a replay.
            batches.Add(
                new ProposedBatch(
                    MetadataBatches.Records(frames, 0, -1, timestampMs),
                    frames.ToArray(static frame => MetadataRecordFrame.Read(frame)), timestampMs));
            frames.Clear();
            bytes = 0;
        }
    }
}
