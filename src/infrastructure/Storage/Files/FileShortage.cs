using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Storage.Files;

/// <summary>
/// Makes a call wait while the system lacks a descriptor or the memory for it. That says nothing about the disk, but an error would fence
/// the directory, or leave a change half done. To the rest of the node the wait looks like a slow disk.
/// </summary>
public static class FileShortage
{
    private const int RetryMs = 20;

    // It belongs to the call that a thread is in, so brokers in one process share nothing through it.
    private static readonly ThreadLocal<bool> MayNotWait = new();
    private static readonly ThreadLocal<bool> Waits = new(trackAllValues: true);

    /// <summary>Whether any thread of the process waits now.</summary>
    public static bool IsWaitedFor => Waits.Values.Contains(true);

    /// <summary>Repeats a call until it does not fail for such a lack. It must be safe to repeat.</summary>
    public static T Retry<T>(Func<T> call) => Retry(null, call);

    /// <summary>Repeats a write for which the kernel has no memory.</summary>
    public static void Write(SafeFileHandle file, ReadOnlySpan<byte> content, long position)
    {
        try
        {
            RandomAccess.Write(file, content, position);
        }
        catch (IOException cause) when (FileErrors.IsShortage(cause))
        {
            byte[] copy = content.ToArray();
            Retry(() =>
            {
                RandomAccess.Write(file, copy, position);
                return true;
            });
        }
    }

    /// <summary>Lets the calls of a fetch fail instead: it may itself hold the descriptors that it would wait for.</summary>
    public static T WithoutWaiting<T>(Func<T> read)
    {
        MayNotWait.Value = true;
        try
        {
            return read();
        }
        finally
        {
            MayNotWait.Value = false;
        }
    }

    /// <summary>Also closes files of segments to make room.</summary>
    internal static T Retry<T>(OpenSegments? segments, Func<T> call)
    {
        for (bool isFirst = true; ; isFirst = false)
        {
            try
            {
                return call();
            }
            catch (IOException cause) when (FileErrors.IsShortage(cause) && (isFirst || !MayNotWait.Value))
            {
                segments?.Shrink(cause.Message);
                if (isFirst) continue;

                Waits.Value = true;
                Thread.Sleep(RetryMs);
                Waits.Value = false;
            }
        }
    }
}
