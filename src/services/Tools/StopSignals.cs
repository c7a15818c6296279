using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Tools;

/// <summary>Lets a long-running tool shut down cleanly: the handler records the signal and the tool polls for it.</summary>
internal sealed class StopSignals : IDisposable
{
    private const int ExitBase = 128;
    private const int EchoMs = 500;

    private readonly PosixSignalRegistration[] _registrations;
    private readonly CancellationToken _stop;
    private volatile int _exitCode;
    private long _firstMs;

    public StopSignals(CancellationToken stop)
    {
        _stop = stop;
        _registrations = [Watch(PosixSignal.SIGINT, 2), Watch(PosixSignal.SIGTERM, 15), Watch(PosixSignal.SIGHUP, 1)];
    }

    public bool HaveCome => _exitCode != 0 || _stop.IsCancellationRequested;

    /// <summary>What a shell expects of a program that a signal ended; 0 when none came.</summary>
    public int ExitCode => _exitCode;

    public void Dispose()
    {
        foreach (PosixSignalRegistration registration in _registrations) registration.Dispose();
    }

    private PosixSignalRegistration Watch(PosixSignal signal, int number) => PosixSignalRegistration.Create(signal, context =>
    {
        // A second signal ends the process at once, unless it is a duplicate: timeout(1) signals its child, then its whole group.
        long nowMs = Environment.TickCount64;
        long firstMs = Interlocked.CompareExchange(ref _firstMs, nowMs, 0);
        context.Cancel = firstMs == 0 || nowMs - firstMs < EchoMs;
        _exitCode = ExitBase + number;
    });
}
