using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Threading;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host;

/// <summary>
/// Ends the process after an unexpected failure, as a kill would: nothing is closed, and nothing is written from memory that may be wrong.
/// It works on a full heap, and when nobody reads the output.
/// </summary>
internal sealed class FailureExit
{
    private const int ExitCode = 1;

    private readonly Lock _exiting = new();
    private readonly Stream _error =
        OperatingSystem.IsWindows() ? Console.OpenStandardError() : new StandardStream(descriptor: 2, ignoresErrors: true);

    private readonly ConsoleLog _log;
    private readonly ILogger _logger;

    private FailureExit(ConsoleLog log, ILogger logger) => (_log, _logger) = (log, logger);

    private static ReadOnlySpan<byte> OutOfMemory =>
        "The node stops, because it is out of memory (OutOfMemoryException). Give it more memory and start it again.\n"u8;

    private static ReadOnlySpan<byte> Unexpected =>
        "The node stops after an unexpected failure, which its log names. Start it again: it recovers from its disks.\n"u8;

    public static void Install(ConsoleLog log, ILogger logger)
    {
        FailureExit exit = new(log, logger);

        // The first call of a native function allocates.
        exit.CanWrite();
        if (!OperatingSystem.IsWindows()) exit.FindExit();
        Supervisor.EndProcess = exit.End;
        ExceptionHandling.SetUnhandledExceptionHandler(static cause =>
        {
            Supervisor.Current.Fail(cause);
            return false;
        });
    }

    /// <summary>While a failure is being logged, the main thread must neither report its consequences nor exit with 0.</summary>
    public static void WaitIfEnding()
    {
        if (Supervisor.Current.Failure is not null) Thread.Sleep(Timeout.Infinite);
    }

    private unsafe delegate* unmanaged<int, void> ExitAtOnce { get; set; }

    private unsafe void FindExit() =>
        ExitAtOnce = NativeLibrary.TryGetExport(NativeLibrary.GetMainProgramHandle(), "_exit", out nint address)
            ? (delegate* unmanaged<int, void>)address : null;

    private bool CanWrite() => _error is not StandardStream { WouldWait: true };

    private unsafe void End(Exception cause)
    {
        // Further failures are consequences of the first. Their threads wait here.
        if (!_exiting.TryEnter()) Thread.Sleep(Timeout.Infinite);
        try
        {
            if (CanWrite()) _error.Write(cause.GetBaseException() is OutOfMemoryException ? OutOfMemory : Unexpected);
            HostLog.Crashed(_logger, cause);
            _log.FlushAsync().Wait(ConsoleLog.ExitTimeout);
        }
        catch (Exception)
        {
            // The heap has no room for the stack trace.
        }

        if (ExitAtOnce is not null) ExitAtOnce(ExitCode);
        Environment.Exit(ExitCode);
    }
}
