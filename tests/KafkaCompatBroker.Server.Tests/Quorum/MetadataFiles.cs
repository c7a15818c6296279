using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Raft;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Metadata;

namespace KafkaCompatBroker.Quorum.Tests;

/// <summary>The files of the metadata log in a log directory, and ways to damage them.</summary>
internal sealed class MetadataFiles(string root)
{
    public string Log { get; } = Path.Combine(root, "__cluster_metadata-0");

    public string Accept { get; } = Path.Combine(root, "metadata-accept-loss");

    public string SyncedEnd { get; } = Path.Combine(root, "metadata-synced-end");

    public string QuorumState => Path.Combine(Log, "quorum-state");

    public string[] Segments => Named("*.log");

    public string[] Snapshots => Named("*.checkpoint");

    public string[] Kept => Named("*.cut");

    public static List<(int Position, int Size, long BaseOffset)> Batches(string segment)
    {
        List<(int, int, long)> batches = [];
        byte[] bytes = File.ReadAllBytes(segment);
        for (int at = 0; RecordBatchView.TryRead(bytes.AsSpan(at), out var batch) == RecordBatchStatus.Ok; at += batch.SizeInBytes)
        {
            batches.Add((at, batch.SizeInBytes, batch.BaseOffset));
        }

        return batches;
    }

    public MetadataLogScan Scan(LogPosition syncedEnd) => MetadataLogScan.Run(new LocalFileStore(Log), Log, syncedEnd);

    public static void Flip(string path, long position, int mask = 1)
    {
        File.SetAttributes(path, FileAttributes.Normal);
        using FileStream file = new(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        file.Position = position;
        int before = file.ReadByte();
        file.Position = position;
        file.WriteByte((byte)(before ^ mask));
    }

    /// <summary>Flips a bit in the first record that has the text.</summary>
    public void FlipIn(ReadOnlySpan<byte> text)
    {
        foreach (string segment in Segments)
        {
            if (Storage.Files.SharedFile.ReadAllBytes(segment).AsSpan().IndexOf(text) is not (>= 0 and int position)) continue;
            Flip(segment, position);
            return;
        }

        Assert.Fail("No segment has the text.");
    }

    private string[] Named(string pattern) =>
        Directory.Exists(Log) ? [.. Directory.GetFiles(Log, pattern).Order(StringComparer.Ordinal)] : [];
}
