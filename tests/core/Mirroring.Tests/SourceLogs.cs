using System.Text;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>Builds and reads the batches of the tests.</summary>
internal static class SourceLogs
{
    /// <summary>A record's timestamp is ten times its offset.</summary>
    public static byte[] Batch(RecordBatchOptions options, IEnumerable<long> offsets, string value = "v")
    {
        RecordBatchBuilder builder = new(options);
        foreach (long offset in offsets) builder.AppendAt(offset, offset * 10, null, Encoding.UTF8.GetBytes($"{value}{offset}"));
        return builder.Build();
    }

    public static byte[] Batch(long first, long last, string value = "v") =>
        Batch(new() { BaseOffset = first }, Offsets(first, last), value);

    public static IEnumerable<long> Offsets(long first, long last) => Enumerable.Range(0, (int)(last - first + 1)).Select(i => first + i);

    public static RecordBatchView View(ReadOnlySpan<byte> bytes)
    {
        Assert.Equal(RecordBatchStatus.Ok, RecordBatchView.TryRead(bytes, out RecordBatchView batch));
        return batch;
    }

    public static List<byte[]> Split(ReadOnlySpan<byte> bytes)
    {
        List<byte[]> batches = [];
        for (; !bytes.IsEmpty; bytes = bytes[batches[^1].Length..]) batches.Add(View(bytes).Bytes.ToArray());
        return batches;
    }

    /// <summary>The records that are no control records.</summary>
    public static List<(long Offset, long TimestampMs, string Value)> Records(IEnumerable<byte[]> batches)
    {
        List<(long, long, string)> records = [];
        foreach (byte[] bytes in batches.Where(static bytes => !View(bytes).IsControl))
        {
            using RecordReader reader = new(View(bytes));
            while (reader.MoveNext())
            {
                records.Add((reader.Current.Offset, reader.Current.TimestampMs, Encoding.UTF8.GetString(reader.Current.Value)));
            }
        }

        return records;
    }

    /// <summary>A cursor for a copy that ends with a batch, or that is empty.</summary>
    public static CopyCursor Cursor(byte[]? last, LogRange source, CopyRules? rules = null) => new(
        last is null ? new(default, null) : new(new(0, View(last).NextOffset), SameLog.MarkOf(View(last))), source,
        rules ?? new() { IsForCluster = true }, () => last!);

    public static Fetched Fetch(LogRange source, params byte[][] batches) =>
        new(batches.SelectMany(static bytes => bytes).ToArray(), source);
}
