using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Storage.Scrubbing;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Mirrors;

namespace KafkaCompatBroker.Tools.Logs;

/// <summary>kafka-broker scrub: chooses the directories of partitions, and checks or searches them without a broker.</summary>
internal static class ScrubTool
{
    private const string Form = "scrub takes one or more log directories, or directories of single partitions";

    private static readonly Option FindKey = FindKeyIn("file");

    public static CommandGroup Commands { get; } = new(
        "scrub",
        new GroupCommand(
            " DIRECTORY...", "checks every batch of log or partition directories without a broker, and exits with 1 if one is damaged",
            [CopyOptions.Topics, FindKey, Option.Json], Run));

    public static Option FindKeyIn(string place) => new(
        "find-key", "KEY", $"Instead of checking, lists every {place} that has a value of this key, given as text or Base64. The exit code "
        + "is 1 if there is one.");

    private static int Run(ToolContext context, string[] directories, GivenOptions given)
    {
        TopicPattern? topics = CopyOptions.Pattern(given);
        bool isJson = given.Has(Option.Json.Name);
        string? key = given.Value(FindKey.Name);
        if (FindLacking(topics, List()) is { } lacking)
        {
            // A search runs on every broker, also on those without a replica.
            string text = $"These directories have no log of {lacking}. Check the name, or leave out --topics.";
            if (key is null) throw new ToolFailure(text);
            context.Log("WARN", text);
        }

        bool isClean = key is null
            ? new ScrubRun(context.Out, isJson).Run(List()) : new DiskKeySearch(context.Out, new(key), isJson).Run(List);
        return isClean ? 0 : 1;

        string[] List() =>
        [
            .. directories.SelectMany(directory => PartitionsIn(directory, withGivenUp: key is not null))
                .Where(path => TopicOf(path) is not { } topic || topics?.Matches(topic) != false),
        ];
    }

    private static string? FindLacking(TopicPattern? topics, string[] selected) =>
        topics?.Unmatched([.. selected.Select(TopicOf).OfType<string>()]).ToArray() is { } names && (selected is [] || names is not [])
            ? string.Join(", ", names.DefaultIfEmpty($"{topics}")) : null;

    private static string? TopicOf(string path) => SegmentName.TopicOf(new DirectoryInfo(path).Name);

    private static string[] PartitionsIn(string directory, bool withGivenUp)
    {
        if (!Directory.Exists(directory)) throw new ToolFailure($"'{directory}' is no directory; {Form}");
        string[] partitions = OfflineCheck.PartitionDirectories(directory, withGivenUp);
        return partitions.Length > 0 || File.Exists(Path.Combine(directory, "meta.properties"))
            ? partitions : throw new ToolFailure($"'{directory}' holds no log; {Form}");
    }
}
