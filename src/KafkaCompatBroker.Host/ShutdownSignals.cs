using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Host;

/// <summary>
/// The first SIGTERM, SIGINT or SIGHUP (a closed terminal) starts a controlled shutdown; the second ends the process immediately. A signal
/// that the process was started to ignore, as by nohup, stays ignored. On Windows the runtime maps a system shutdown, Ctrl-C and a closed
/// console window to these three; Ctrl-Break and <c>kafka-broker stop</c> act in the same way.
/// </summary>
internal sealed class ShutdownSignals : IDisposable
{
    private const int ExitCodeBase = 128;
    private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _stopped = new();
    private readonly List<IDisposable> _registrations;

    public ShutdownSignals()
    {
        _registrations =
        [
            PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => Receive(context, "SIGTERM", 15)),
            PosixSignalRegistration.Create(PosixSignal.SIGINT, context => Receive(context, "SIGINT", 2)),
            PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => Receive(context, "SIGHUP", 1)),
        ];
        if (!OperatingSystem.IsWindows()) return;
        _registrations.Add(PosixSignalRegistration.Create(PosixSignal.SIGQUIT, context => Receive(context, "Ctrl-Break", 3)));
        _registrations.Add(new StopEvent(() => _first.TrySetResult("kafka-broker stop")));
    }

    /// <summary>Completes with the name of the first signal.</summary>
    public Task<string> First => _first.Task;

    public void Dispose()
    {
        _stopped.TrySetResult();
        foreach (var registration in _registrations)
        {
            registration.Dispose();
        }
    }

    private void Receive(PosixSignalContext context, string name, int number)
    {
        context.Cancel = true;
        if (!_first.TrySetResult(name))
        {
            Environment.Exit(ExitCodeBase + number);
        }

        // Windows ends the process as soon as the handler of these two events returns.
        if (OperatingSystem.IsWindows() && context.Signal is PosixSignal.SIGHUP or PosixSignal.SIGTERM) _stopped.Task.Wait();
    }
}
