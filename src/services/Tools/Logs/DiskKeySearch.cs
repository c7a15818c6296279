using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>kafka-broker scrub --find-key: names every file that has a value of a key. The broker may be running.</summary>
internal sealed class DiskKeySearch(TextWriter output, KeySearch search, bool isJson)
{
    private readonly HashSet<string> _searched = [];
    private readonly List<JsonNode> _findings = [];

    /// <returns>Whether no file has a value.</returns>
    public bool Run(Func<string[]> listPartitions)
    {
        // A broker renames segments and directories before it deletes them, so a second listing has those that the first has lost.
        for (int listing = 0; listing < 2; listing++)
        {
            foreach (string path in listPartitions().SelectMany(FilesIn).Where(path => !_searched.Contains(path))) Search(path);
        }

        string verdict = _findings is [] ? "none has a value of the key" : $"the key is not erased from {_findings.Count} of them";
        if (isJson) JsonOutput.Write(output, new() { ["files"] = _searched.Count, ["findings"] = new JsonArray([.. _findings]) });
        else output.WriteLine($"Searched {_searched.Count} files: {verdict}.");
        return _findings is [];
    }

    private static IEnumerable<string> FilesIn(string directory)
    {
        try
        {
            return Directory.GetFiles(directory).Where(static path => SegmentName.HasBatches(Path.GetFileName(path)))
                .Order(StringComparer.Ordinal);
        }
        catch (DirectoryNotFoundException)
        {
            return [];
        }
    }

    private void Search(string path)
    {
        KeyFinding found = default;
        string? error = null;
        try
        {
            using FileStream file = new(
                path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete, 64 * 1024, FileOptions.SequentialScan);
            found = search.Search(file);
        }
        catch (Exception cause) when (cause is FileNotFoundException or DirectoryNotFoundException)
        {
            return;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException)
        {
            error = cause.Message;
        }

        _searched.Add(path);
        if ((error is null ? found.Text : $"cannot be searched: {error}") is not { } text) return;
        if (!isJson) output.WriteLine($"{path} {text}");
        _findings.Add(new JsonObject
        {
            ["path"] = path,
            ["values"] = found.Values,
            ["lastOffset"] = found.LastOffset,
            ["unreadableBytes"] = found.UnreadableBytes,
            ["error"] = error,
        });
    }
}
