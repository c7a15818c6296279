using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Threading;

/// <summary>
/// Delays termination by a signal while a tool has something that would be lost, such as the lines that a producer still buffers. An idle
/// tool exits at once.
/// </summary>
public sealed class SignalGrace : IDisposable
{
    private const int LimitMs = 30_000;

    private readonly PosixSignalRegistration[] _registrations;
    private readonly ManualResetEventSlim _idle = new(initialState: true);
    private int _signals;

    public SignalGrace() => _registrations =
    [
        PosixSignalRegistration.Create(PosixSignal.SIGINT, Wait),
        PosixSignalRegistration.Create(PosixSignal.SIGTERM, Wait),
        PosixSignalRegistration.Create(PosixSignal.SIGHUP, Wait),
    ];

    public void SetBusy()
    {
        if (_idle.IsSet && Volatile.Read(ref _signals) == 0) _idle.Reset();
    }

    public void SetIdle() => _idle.Set();

    public void Dispose()
    {
        _idle.Set();
        foreach (PosixSignalRegistration registration in _registrations) registration.Dispose();
    }

    // The signal takes its default action when this returns. A second Ctrl-C does not wait.
    private void Wait(PosixSignalContext context)
    {
        if (Interlocked.Increment(ref _signals) == 1 || context.Signal != PosixSignal.SIGINT) _idle.Wait(LimitMs);
    }
}
