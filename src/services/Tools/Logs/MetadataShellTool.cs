using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>kafka-metadata-shell.sh: browses the metadata in a snapshot or a segment, even one of a running node.</summary>
internal static class MetadataShellTool
{
    public static readonly ArgumentTable Arguments = new(
        "kafka-metadata-shell",
        "Shows the metadata of a cluster as files. Behind the options: ls, cat, find or tree with paths, or nothing for a prompt.",
        new Option("snapshot", "A .checkpoint file of __cluster_metadata-0, or its first .log file.") { Letter = 's', IsRequired = true })
    {
        HelpsWithoutWords = false,
    };

    public static int Run(ToolContext context, string[] arguments)
    {
        ILookup<bool, string> isOption = arguments.Index().ToLookup(
            indexed => indexed.Item.StartsWith('-')
                || (indexed.Index > 0 && arguments[indexed.Index - 1] is "-s" or "--snapshot"), static indexed => indexed.Item);
        return Arguments.Run(context, [.. isOption[true]], (_, given) =>
        {
            MetadataShell shell = new(context.Out, Load(given.Value("snapshot")!));
            if (isOption[false].Any()) shell.Run([.. isOption[false]]);
            else shell.RunInteractive(new StreamReader(context.Input));
            return 0;
        });
    }

    private static ShellNode Load(string file)
    {
        using BatchFile batches = new(file);
        MetadataDelta delta = new(MetadataImage.Empty);
        long offset = -1;
        int epoch = -1;
        long timeMs = 0;
        for (long at = 0; at < batches.Length && batches.TryRead(at, batches.Length, out RecordBatchView batch); at += batch.SizeInBytes)
        {
            if (!batch.IsCrcValid()) throw new ToolFailure($"{file} is damaged at position {at}.");
            if (at == 0 && batch.BaseOffset > 0)
            {
                throw new ToolFailure($"{file} has only the changes from offset {batch.BaseOffset} on: name a .checkpoint file beside it.");
            }

            offset = batch.LastOffset;
            epoch = batch.PartitionLeaderEpoch;
            timeMs = batch.MaxTimestamp;
            if (!batch.IsControl) Apply(file, batch, delta);
        }

        if (offset < 0 && batches.Length > 0) throw new ToolFailure($"{file} is neither a snapshot nor a segment.");
        return MetadataTree.Of(delta.ToImage(offset, epoch), DateTimeOffset.FromUnixTimeMilliseconds(timeMs));
    }

    private static void Apply(string file, RecordBatchView batch, MetadataDelta delta)
    {
        using RecordReader records = new(batch);
        try
        {
            while (records.MoveNext()) delta.Apply(MetadataRecords.Read(records.Current.Value.ToArray()));
        }
        catch (WireFormatException problem)
        {
            throw new ToolFailure($"{file} has no metadata record at offset {records.Current.Offset}: {problem.Message}");
        }
    }
}
