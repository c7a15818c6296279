using System.Runtime.InteropServices;

namespace KafkaCompatBroker.Host.Tests;

public sealed class ShutdownSignalsTests
{
    [Theory]
    [InlineData("SIGTERM SIGTERM SIGTERM", null)]
    [InlineData("SIGHUP SIGHUP SIGTERM", null)]
    [InlineData("SIGINT SIGTERM SIGHUP", null)]
    [InlineData("SIGTERM SIGINT", null)]
    [InlineData("SIGINT SIGINT", 130)]
    [InlineData("SIGTERM SIGINT SIGINT", 130)]
    public async Task Only_a_second_Ctrl_C_shortens_a_shutdown(string sequence, int? expected)
    {
        int? exitCode = null;
        ShutdownSignals signals = new(code => exitCode = code);

        // On Windows a handler waits until the node has stopped.
        signals.Dispose();
        foreach (string name in sequence.Split(' '))
        {
            PosixSignalContext context = new(Enum.Parse<PosixSignal>(name));
            signals.Receive(context, name, name == "SIGINT" ? 2 : 15);
            Assert.True(context.Cancel);
        }

        Assert.Equal(expected, exitCode);
        Assert.Equal(sequence.Split(' ')[0], await signals.First);
    }
}
