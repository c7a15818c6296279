using System.Text;
using KafkaCompatBroker.Protocol.Records;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>A line for each batch of a segment and, if wanted, one for each record.</summary>
internal sealed class SegmentDump(ToolContext context, IRecordDecoder decoder)
{
    private static readonly string[] Codecs = ["none", "gzip", "snappy", "lz4", "zstd"];

    private readonly StringBuilder _line = new();
    private readonly List<(string File, long Offset, long Next)> _gaps = [];

    public bool ShowsContents { get; init; }

    public bool ShowsRecords { get; init; }

    public bool SkipsMetadata { get; init; }

    public long BytesMax { get; init; }

    public void Print(string file)
    {
        PrintHead(file);
        using BatchFile batches = new(file);
        long end = Math.Min(batches.Length, BytesMax);
        long position = 0;
        long last = -1;
        using ProgressLine progress = new(context, isWanted: !context.IsTerminal);
        while (position < end && batches.TryRead(position, end, out RecordBatchView batch))
        {
            if (context.IsOutClosed) return;
            if (progress.IsDue) progress.Show($"{Path.GetFileName(file)}: {position * 100 / end} %");
            PrintBatch(batch, position);
            if (ShowsRecords) PrintRecords(file, batch, ref last);
            position += batch.SizeInBytes;
        }

        if (position < end && BytesMax == long.MaxValue && !batches.IsUnused(position))
        {
            context.Out.WriteLine($"Found {end - position} invalid bytes at the end of {Path.GetFileName(file)}");
        }
    }

    public void PrintProblems()
    {
        foreach (IGrouping<string, (string File, long Offset, long Next)> file in _gaps.GroupBy(static gap => gap.File))
        {
            context.Error.WriteLine($"Non-consecutive offsets in {file.Key}");
            foreach ((_, long offset, long next) in file) context.Error.WriteLine($"  {offset} is followed by {next}");
        }
    }

    private void PrintHead(string file)
    {
        string name = Path.GetFileNameWithoutExtension(file);
        if (Path.GetExtension(file) == ".log")
        {
            context.Out.WriteLine($"Log starting offset: {DumpLogTool.BaseOffset(file)}");
        }
        else if (name == "bootstrap")
        {
            context.Out.WriteLine("KRaft bootstrap snapshot");
        }
        else if (name.Split('-') is [var offset, var epoch] && long.TryParse(offset, out long end) && int.TryParse(epoch, out int term))
        {
            context.Out.WriteLine($"Snapshot end offset: {end}, epoch: {term}");
        }
    }

    private void PrintBatch(RecordBatchView batch, long position)
    {
        // Numbers go straight into one builder: a segment has tens of thousands of such lines.
        StringBuilder line = _line.Clear();
        if (batch.Magic < 2)
        {
            line.Append($"offset: {batch.LastOffset}");
        }
        else
        {
            line.Append($"baseOffset: {batch.BaseOffset} lastOffset: {batch.LastOffset} count: {batch.RecordCount}");
            line.Append($" baseSequence: {batch.BaseSequence} lastSequence: {batch.LastSequence} producerId: {batch.ProducerId}");
            line.Append($" producerEpoch: {batch.ProducerEpoch} partitionLeaderEpoch: {batch.PartitionLeaderEpoch}");
            line.Append($" isTransactional: {JavaText.Of(batch.IsTransactional)} isControl: {JavaText.Of(batch.IsControl)}");
            line.Append($" deleteHorizonMs: {(batch.DeleteHorizonMs is { } horizon ? $"OptionalLong[{horizon}]" : "OptionalLong.empty")}");
        }

        string codec = (uint)batch.Codec < Codecs.Length ? Codecs[(int)batch.Codec] : "unknown";
        line.Append($" position: {position} {TimeName(batch)}: {batch.MaxTimestamp} size: {batch.SizeInBytes} magic: {batch.Magic}");
        line.Append($" compresscodec: {codec} crc: {batch.Crc} isvalid: {JavaText.Of(batch.IsCrcValid())}");
        context.Out.WriteLine(line);
    }

    private void PrintRecords(string file, RecordBatchView batch, ref long last)
    {
        using RecordReader records = new(batch);
        while (records.MoveNext())
        {
            RecordView record = records.Current;
            if (record.Offset != last + 1) _gaps.Add((Path.GetFullPath(file), last, record.Offset));
            last = record.Offset;
            if (!SkipsMetadata) PrintMetadata(batch, record);
            if (ShowsContents && !batch.IsControl) PrintContents(record);
            context.Out.WriteLine();
        }
    }

    private void PrintMetadata(RecordBatchView batch, RecordView record)
    {
        context.Out.Write($"| offset: {record.Offset} {TimeName(batch)}: {record.TimestampMs}");
        context.Out.Write(
            $" keySize: {(record.HasKey ? record.Key.Length : -1)} valueSize: {(record.HasValue ? record.Value.Length : -1)}");
        if (batch.Magic >= 2)
        {
            context.Out.Write($" sequence: {record.Sequence} headerKeys: [");
            bool isFirst = true;
            foreach (RecordHeaderView header in record.Headers)
            {
                if (!isFirst) context.Out.Write(',');
                isFirst = false;
                context.VerbatimOut.Write(Encoding.UTF8.GetString(header.Key));
            }

            context.Out.Write(']');
        }
        else if (batch.Codec == CompressionType.None)
        {
            context.Out.Write($" isValid: {JavaText.Of(batch.IsCrcValid())} crc: {batch.Crc}");
        }

        if (batch.IsControl) context.Out.Write(ControlText.Of(record));
    }

    private void PrintContents(RecordView record)
    {
        (string? key, string? value) = decoder.Read(record);
        string start = SkipsMetadata ? "| " : " ";
        if (key is not null)
        {
            context.VerbatimOut.Write($"{start}key: {key}");
            start = " ";
        }

        if (value is not null) context.VerbatimOut.Write($"{start}payload: {value}");
    }

    private static string TimeName(RecordBatchView batch) => batch.TimestampType switch
    {
        TimestampType.CreateTime => "CreateTime",
        TimestampType.LogAppendTime => "LogAppendTime",
        _ => "NoTimestampType",
    };
}
