using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Host;

/// <summary>
/// <c>start --stop-file</c>: the node shuts down when the file is not empty. Unlike a signal, this works on every system, and cannot reach
/// another process that has got the same id. The file stays open until the process ends, so its lock shows whether the node runs.
/// </summary>
internal static class StopFile
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(250);

    /// <exception cref="IOException">The file cannot be opened or created.</exception>
    public static ITimer Watch(string path, TimeProvider time, Action stop)
    {
        SafeFileHandle file = File.OpenHandle(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.ReadWrite);

        // Never released, so that the finalizer does not close it before the process has ended.
        bool isHeld = false;
        file.DangerousAddRef(ref isHeld);
        return time.CreateTimer(_ => Check(file, stop), null, TimeSpan.Zero, Interval);
    }

    private static void Check(SafeFileHandle file, Action stop)
    {
        try
        {
            if (RandomAccess.GetLength(file) > 0) stop();
        }
        catch (IOException)
        {
            // A file that cannot be read asks for nothing, and must not end the node.
        }
    }
}
