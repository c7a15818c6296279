using System.Runtime.InteropServices;
using KafkaCompatBroker.Suite;

using CancellationTokenSource stopping = new();
using PosixSignalRegistration interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using PosixSignalRegistration terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
return SuiteCommand.Run(args, Console.Out, Console.Error, stopping.Token);

// The first signal leaves time for the clean-up; a second one ends the process.
void Stop(PosixSignalContext signal)
{
    signal.Cancel = !stopping.IsCancellationRequested;
    stopping.Cancel();
}
