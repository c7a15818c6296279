using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Host;

/// <summary>
/// The first SIGTERM, SIGINT or SIGHUP (a closed terminal) starts a controlled shutdown. Only a second Ctrl-C ends the process immediately:
/// systemd and Kubernetes send SIGTERM again after a stop script. A signal that the process was started to ignore, as by nohup, stays
/// ignored. On Windows the runtime maps a system shutdown, Ctrl-C and a closed console window to these three; Ctrl-Break acts as Ctrl-C,
/// and <c>kafka-broker stop</c> as SIGTERM. Elsewhere SIGQUIT ends nothing, because it only asks a JVM for a thread dump.
/// </summary>
internal sealed class ShutdownSignals : IDisposable
{
    private const int ExitCodeBase = 128;
    private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new();
    private readonly List<IDisposable> _registrations;
    private readonly Action<int> _exit;
    private int _interrupts;

    /// <param name="exit">Ends the process with an exit code.</param>
    public ShutdownSignals(Action<int> exit)
    {
        _exit = exit;
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => Receive(context, "SIGTERM", 15)),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, context => Receive(context, "SIGINT", 2)),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => Receive(context, "SIGHUP", 1)),
            PosixSignalRegistration.Create(PosixSignal.SIGQUIT, ReceiveQuit),
        ];
        if (OperatingSystem.IsWindows()) _registrations.Add(new StopEvent(() => Request("kafka-broker stop")));
    }

    public event Action? ThreadDumpRequested;

    /// <summary>Completes with the name of the first signal.</summary>
    public Task<string> First => _first.Task;

    /// <summary>Acts as SIGTERM, for a request that is no signal.</summary>
    public void Request(string name) => _first.TrySetResult(name);

    public void Dispose()
    {
        _stopped.TrySetResult();
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }
    }

    internal void Receive(PosixSignalContext context, string name, int number)
    {
        context.Cancel = true;
        _first.TrySetResult(name);
        if (context.Signal is PosixSignal.SIGINT or PosixSignal.SIGQUIT && Interlocked.Increment(ref _interrupts) > 1)
        {
            _exit(ExitCodeBase + number);
        }

        // Windows ends the process as soon as the handler of these two events returns.
        if (OperatingSystem.IsWindows() && context.Signal is PosixSignal.SIGHUP or PosixSignal.SIGTERM) _stopped.Task.Wait();
    }

    private void ReceiveQuit(PosixSignalContext context)
    {
        context.Cancel = true;
        if (OperatingSystem.IsWindows()) Receive(context, "Ctrl-Break", 3);
        else ThreadDumpRequested?.Invoke();
    }
}
