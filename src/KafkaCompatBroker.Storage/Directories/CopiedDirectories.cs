using System.Globalization;
using System.Text;
using KafkaCompatBroker.Storage.Checkpoints;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>
/// The log directories that were restored from a copy. Their logs agree with their checkpoints, but lack whatever the original got later.
/// Each directory notes when its meta.properties was created; in a copy that file is younger than the note says. Thread-safe.
/// </summary>
public sealed class CopiedDirectories
{
    private const string FileName = ".kafka_created";

    private LogDirectory[] _copies = [];

    public bool IsEmpty => Volatile.Read(ref _copies).Length == 0;

    public bool Contains(LogDirectory directory) => Volatile.Read(ref _copies).Contains(directory);

    /// <summary>Makes them originals, once their logs are in sync. Does not wait for the disks.</summary>
    public void Clear()
    {
        foreach (LogDirectory directory in Interlocked.Exchange(ref _copies, [])) directory.Environment.Lane.Post(() => Write(directory));
    }

    /// <summary>Before the logs are loaded, for a directory that another file shows to be a copy: rsync leaves meta.properties.</summary>
    public static void Mark(LogDirectory directory) =>
        directory.Attempt("note that it is a copy", () => directory.Store.WriteFrom(Path.Combine(directory.Path, FileName), 0, "copy"u8));

    internal void Load(LogDirectory directory) => directory.Attempt("read its time of creation", () =>
    {
        if (BirthOf(directory) is not { } birth) return;
        if (directory.Store.ReadAll(Path.Combine(directory.Path, FileName)) is not { Length: > 0 } noted) Write(directory);
        else if (!noted.SequenceEqual(birth)) _copies = [.. _copies, directory];
    });

    private static byte[]? BirthOf(LogDirectory directory) => MetaProperties.BirthIn(directory.Path) is { } birth
        ? Encoding.ASCII.GetBytes(birth.ToString("d20", CultureInfo.InvariantCulture)) : null;

    // Without a sync: if the write is lost, the next start repeats it.
    private static void Write(LogDirectory directory) => directory.Attempt(
        "note its time of creation", () => directory.Store.WriteFrom(Path.Combine(directory.Path, FileName), 0, BirthOf(directory)));
}
