using System.Text.Json.Nodes;
using KafkaCompatBroker.Storage.Scrubbing;
using KafkaCompatBroker.Storage.Segments;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>kafka-broker scrub: checks every batch in some directories without a broker, and names what is damaged.</summary>
internal sealed class ScrubRun(TextWriter output, bool isJson)
{
    private readonly List<JsonNode> _findings = [];
    private readonly List<JsonNode> _lost = [];
    private long _files;
    private long _bytes;
    private int _problems;

    /// <returns>Whether everything is intact.</returns>
    public bool Run(string[] partitions)
    {
        foreach (string partition in partitions)
        {
            foreach (CheckedFile file in OfflineCheck.Check(partition)) Report(file);
            foreach (LostRange lost in OfflineCheck.Lost(partition)) Report(partition, lost);
        }

        string verdict = _problems == 0 ? "no damage" : _problems == 1 ? "1 problem" : $"{_problems} problems";
        if (isJson) JsonOutput.Write(output, Result(partitions.Length));
        else output.WriteLine($"Checked {_bytes} bytes in {_files} files of {partitions.Length} partitions: {verdict}.");
        return _problems == 0;
    }

    private static JsonObject ToJson(CheckedFile file) => new()
    {
        ["path"] = file.Path,
        ["problem"] = file.Problem,
        ["error"] = file.Error,
        ["unfinishedBytes"] = file.UnfinishedBytes,
        ["damage"] = JsonOutput.List(file.Damage, static range => new JsonObject
        {
            ["position"] = range.Position,
            ["bytes"] = range.SizeBytes,
            ["startOffset"] = range.FirstOffset,
            ["endOffset"] = range.NextOffset == long.MaxValue ? null : range.NextOffset,
        }),
    };

    private JsonObject Result(int partitions) => new()
    {
        ["partitions"] = partitions,
        ["files"] = _files,
        ["bytes"] = _bytes,
        ["problems"] = _problems,
        ["findings"] = new JsonArray([.. _findings]),
        ["lostEarlier"] = new JsonArray([.. _lost]),
    };

    private void Report(string partition, LostRange lost)
    {
        if (isJson)
        {
            _lost.Add(new JsonObject { ["path"] = partition, ["startOffset"] = lost.FirstOffset, ["endOffset"] = lost.LastOffset + 1 });
            return;
        }

        output.WriteLine($"{partition}: offsets {lost.FirstOffset} to {lost.LastOffset} were lost earlier (see {lost.FileName})");
    }

    private void Report(CheckedFile file)
    {
        _files++;
        _bytes += file.SizeBytes;
        _problems += file.Damage.Count + (file.Error is null ? 0 : 1) + (file.Problem is null ? 0 : 1);
        if (file is { Damage: [], Error: null, Problem: null, UnfinishedBytes: 0 }) return;
        if (isJson) _findings.Add(ToJson(file));
        else Print(file);
    }

    private void Print(CheckedFile file)
    {
        if (file.Problem is not null) output.WriteLine($"{file.Path}: {file.Problem}");
        if (file.Error is not null) output.WriteLine($"{file.Path}: cannot be checked: {file.Error}");
        foreach (DamagedRange range in file.Damage)
        {
            string offsets = range.NextOffset == long.MaxValue ? $"offsets from {range.FirstOffset} on are damaged"
                : range.NextOffset == range.FirstOffset ? "bytes that are no batch"
                : $"offsets {range.FirstOffset} to {range.LastOffset} are damaged";
            output.WriteLine($"{file.Path}: {offsets} ({range.SizeBytes} bytes at position {range.Position})");
        }

        if (file.UnfinishedBytes > 0)
        {
            output.WriteLine($"{file.Path}: ends with {file.UnfinishedBytes} bytes of an unfinished write, which a start removes");
        }
    }
}
