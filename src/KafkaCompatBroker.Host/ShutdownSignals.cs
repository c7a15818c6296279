using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Host;

/// <summary>
/// The first SIGTERM, SIGINT or SIGHUP (a closed terminal) starts a controlled shutdown; the second ends the process immediately. A signal
/// that the process was started to ignore, as by nohup, stays ignored.
/// </summary>
internal sealed class ShutdownSignals : IDisposable
{
    private const int ExitCodeBase = 128;
    private readonly TaskCompletionSource<string> _first = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly PosixSignalRegistration[] _registrations;

    public ShutdownSignals() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, context => Receive(context, "SIGTERM", 15)),
        PosixSignalRegistration.Create(PosixSignal.SIGINT, context => Receive(context, "SIGINT", 2)),
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, context => Receive(context, "SIGHUP", 1)),
    ];

    /// <summary>Completes with the name of the first signal.</summary>
    public Task<string> First => _first.Task;

    public void Dispose()
    {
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
    }
}
