using System.Diagnostics;
using System.Runtime.Versioning;

namespace KafkaCompatBroker.Host;

/// <summary>
/// A named event by which <c>kafka-broker stop</c> starts the controlled shutdown of a node. Windows has no SIGTERM that one process
/// could send to another.
/// </summary>
[SupportedOSPlatform("windows")]
internal sealed class StopEvent : IDisposable
{
    private readonly EventWaitHandle _event = new(initialState: false, EventResetMode.ManualReset, NameOf(Environment.ProcessId));
    private readonly RegisteredWaitHandle _wait;

    public StopEvent(Action onSet) =>
        _wait = ThreadPool.RegisterWaitForSingleObject(_event, (_, _) => onSet(), null, Timeout.Infinite, executeOnlyOnce: true);

    /// <summary>Signals every node of this logon session; false when there is none.</summary>
    public static bool SetAll()
    {
        bool isFound = false;
        foreach (Process process in Process.GetProcesses())
        {
            using (process)
            {
                if (!EventWaitHandle.TryOpenExisting(NameOf(process.Id), out EventWaitHandle? stop)) continue;
                using (stop) isFound |= stop.Set();
            }
        }

        return isFound;
    }

    public void Dispose()
    {
        _wait.Unregister(null);
        _event.Dispose();
    }

    private static string NameOf(int processId) => $"kafka-broker-stop-{processId}";
}
