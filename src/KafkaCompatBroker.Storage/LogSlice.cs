using KafkaCompatBroker.Storage.Segments;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage;

/// <summary>Why a read gave no bytes, or that it was in range.</summary>
public enum ReadStatus
{
    Ok,

    /// <summary>Below the log start offset or above the end (OFFSET_OUT_OF_RANGE).</summary>
    OutOfRange,

    /// <summary>The bytes on disk at the offset are no batch (CORRUPT_MESSAGE); what comes after may be whole.</summary>
    Corrupt,

    /// <summary>The file cannot be read now, for example for want of descriptors or for a bad sector (KAFKA_STORAGE_ERROR).</summary>
    Failed,

    /// <summary>The bytes or their index are on the device only, and the reader may not wait for it.</summary>
    Cold,
}

/// <summary>
/// Batches of one segment, as they are in the file: copied to <see cref="Memory"/> or, when many are to be sent, left where they are in
/// <see cref="File"/>. <see cref="Lease"/> must be disposed once the bytes are not used any more; an empty slice carries one that needs
/// nothing.
/// </summary>
public readonly record struct LogSlice(
    ReadStatus Status, ReadOnlyMemory<byte> Memory, SegmentLease Lease, long SegmentBaseOffset, int Position)
{
    /// <summary>The file that has the bytes from <see cref="Position"/> on; null when they are in <see cref="Memory"/>.</summary>
    public SafeFileHandle? File { get; init; }

    /// <summary>How many bytes there are, wherever.</summary>
    public int Length { get; init; } = Memory.Length;

    internal static LogSlice Empty { get; } = new(ReadStatus.Ok, default, SegmentLease.None, -1, -1);

    internal static LogSlice Corrupt { get; } = new(ReadStatus.Corrupt, default, SegmentLease.None, -1, -1);

    internal static LogSlice Cold { get; } = new(ReadStatus.Cold, default, SegmentLease.None, -1, -1);

    internal static LogSlice Failed { get; } = new(ReadStatus.Failed, default, SegmentLease.None, -1, -1);

    internal static LogSlice OutOfRange { get; } = new(ReadStatus.OutOfRange, default, SegmentLease.None, -1, -1);
}
