using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Scrubbing;

/// <summary>
/// .kafka_scrub: how far the scrub of a log directory has come, so that a broker that restarts more often than the period still completes
/// its passes. Apache Kafka ignores the file; without it a new pass begins.
/// </summary>
/// <param name="StartedMs">When the latest pass began, in Unix milliseconds; 0 before the first.</param>
/// <param name="CompletedMs">When the latest complete pass ended; 0 before the first.</param>
/// <param name="Log">The name of the log at which the pass continues; empty when no pass is under way.</param>
/// <param name="Offset">Segments of that log that begin below it are done.</param>
internal sealed record ScrubCheckpoint(long StartedMs, long CompletedMs, string Log, long Offset)
{
    private const string FileName = ".kafka_scrub";
    private const string Version = "0";

    public static ScrubCheckpoint None { get; } = new(0, 0, "", 0);

    public static ScrubCheckpoint Read(IFileStore store)
    {
        byte[] content = store.ReadAll(Path.Combine(store.Root, FileName)) ?? [];
        return Checksums.CheckLine(content) != Integrity.Damaged
            && Encoding.UTF8.GetString(content).Split('\n') is [Version, var started, var completed, var log, var offset, .., ""]
            && TryParse(started, out long startedMs) && TryParse(completed, out long completedMs) && TryParse(offset, out long next)
            ? new(startedMs, completedMs, log, next) : None;
    }

    public void Write(IFileStore store) => store.Replace(
        Path.Combine(store.Root, FileName),
        Checksums.WithLine(string.Create(CultureInfo.InvariantCulture, $"{Version}\n{StartedMs}\n{CompletedMs}\n{Log}\n{Offset}\n")),
        durable: false);

    private static bool TryParse(string text, out long number)
        => long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out number);
}
