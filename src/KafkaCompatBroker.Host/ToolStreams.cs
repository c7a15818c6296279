using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Tools;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Host;

/// <summary>The surroundings of a tool that runs in this process.</summary>
internal static class ToolStreams
{
    private const int StandardOutput = 1;

    public static ToolContext Open(Func<string, IReadOnlyDictionary<string, string>> readProperties)
    {
        // The console's stream is silent when nobody reads a pipe any more, and a tool would write for ever. A file stream says so; but one
        // that can seek would write over what others append to the same file.
        FileStream plain = new(new SafeFileHandle(StandardOutput, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        bool isTerminal = !Console.IsOutputRedirected;
        bool isPipe = !plain.CanSeek && !isTerminal;
        return new(Console.OpenStandardInput(), isPipe ? plain : Console.OpenStandardOutput(), Console.OpenStandardError(), readProperties)
        {
            IsInteractive = isTerminal && !Console.IsInputRedirected,
            IsTerminal = isTerminal,
            ShowsProgress = !isPipe && !Console.IsErrorRedirected,
            LogInFile = NodeProperties.JaasFile(Environment.GetEnvironmentVariable("KAFKA_OPTS")),
        };
    }
}
