using System.Buffers.Binary;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Tests;

/// <summary>Damages the files of a <see cref="TestLog"/>, and finds out what can still be read.</summary>
internal static class DamagedLogs
{
    public static string[] FilesOf(string home, string pattern) => [.. Directory.GetFiles(Path.Combine(home, "topic-0"), pattern).Order()];

    /// <summary>The file and the position of the batch that begins at an offset.</summary>
    public static (string Path, int Position) Locate(string home, long offset)
    {
        string path = FilesOf(home, "*.log")
            .Last(file => SegmentName.TryParseOffset(Path.GetFileName(file), out long baseOffset) && baseOffset <= offset);
        byte[] bytes = ReadShared(path);
        int position = 0;
        while (BinaryPrimitives.ReadInt64BigEndian(bytes.AsSpan(position)) != offset)
        {
            position += BinaryPrimitives.ReadInt32BigEndian(bytes.AsSpan(position + RecordBatchLayout.Length)) + RecordBatchLayout.Overhead;
        }

        return (path, position);
    }

    /// <summary>Flips bits of one byte of the batch that begins at an offset.</summary>
    public static void Flip(string home, long offset, int byteInBatch, int mask)
    {
        (string path, int position) = Locate(home, offset);
        Overwrite(path, position + byteInBatch, [(byte)(ReadShared(path)[position + byteInBatch] ^ mask)]);
    }

    public static void Overwrite(string path, int position, byte[] bytes)
    {
        using var file = File.OpenHandle(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite | FileShare.Delete);
        RandomAccess.Write(file, bytes, position);
    }

    public static byte[] ReadShared(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[file.Length];
        file.ReadExactly(bytes);
        return bytes;
    }

    /// <summary>The offsets at which a read does not return an intact batch that contains the offset.</summary>
    public static List<long> Unreadable(PartitionLog log)
    {
        var offsets = new List<long>();
        for (long offset = log.LogStartOffset; offset < log.LogEndOffset; offset++)
        {
            LogSlice slice = log.Read(offset, 1, long.MaxValue, atLeastOneBatch: true);
            using (slice.Lease)
            {
                if (RecordBatchView.TryRead(slice.Memory.Span, out RecordBatchView batch) != RecordBatchStatus.Ok
                    || !batch.IsCrcValid() || batch.BaseOffset > offset || batch.LastOffset < offset)
                {
                    offsets.Add(offset);
                }
            }
        }

        return offsets;
    }
}
