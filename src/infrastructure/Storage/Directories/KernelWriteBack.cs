using System.Globalization;
using KafkaCompatBroker.Storage.Files;

namespace KafkaCompatBroker.Storage.Directories;

/// <summary>How long the kernel may leave a write in its page cache. An operator can change that at any time.</summary>
public static class KernelWriteBack
{
    /// <summary>The longest delay with the default settings of Linux.</summary>
    public const long DefaultMs = 35_000;

    /// <summary>False if the delay may be longer than <see cref="DefaultMs"/>, or is not known.</summary>
    public static bool IsPrompt()
    {
        try
        {
            return OperatingSystem.IsLinux() && IsPrompt(
                File.ReadAllText("/proc/sys/vm/dirty_expire_centisecs"), File.ReadAllText("/proc/sys/vm/dirty_writeback_centisecs"));
        }
        catch (Exception cause) when (FileErrors.IsFileFailure(cause))
        {
            return false;
        }
    }

    /// <summary>Flushes a log in the background if its oldest unflushed record has reached an age, for when the kernel would not.</summary>
    public static void FlushIfOlder(PartitionLog log, long ageMs, long wallClockMs)
    {
        if (log.RecoveryPoint < log.LogEndOffset && !log.Disk.IsStalled) log.Flusher.FlushSoonIfOlder(ageMs, wallClockMs);
    }

    // An interval of 0 turns the periodic write-back off.
    internal static bool IsPrompt(string ageCentiseconds, string intervalCentiseconds) =>
        uint.TryParse(ageCentiseconds, CultureInfo.InvariantCulture, out uint age)
        && uint.TryParse(intervalCentiseconds, CultureInfo.InvariantCulture, out uint interval)
        && interval > 0 && 10 * ((long)age + interval) <= DefaultMs;
}
