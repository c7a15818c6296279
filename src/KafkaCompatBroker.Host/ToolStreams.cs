using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Tools;
using Microsoft.Win32.SafeHandles;

namespace KafkaCompatBroker.Host;

/// <summary>The surroundings of a tool that runs in this process.</summary>
internal static class ToolStreams
{
    private const int StandardInput = 0;
    private const int StandardOutput = 1;
    private const int StandardError = 2;

    public static ToolContext Open(Func<string, IReadOnlyDictionary<string, string>> readProperties)
    {
        // The console's streams put escape sequences before the first line on a terminal, which `docker exec -t` hands to scripts, and are
        // silent when nobody reads a pipe any more. A file stream that can seek would write over what others append.
        FileStream output = Plain(StandardOutput, FileAccess.Write);
        bool isTerminal = !Console.IsOutputRedirected;
        return new ToolContext(
            Console.IsInputRedirected ? Console.OpenStandardInput() : Plain(StandardInput, FileAccess.Read),
            output.CanSeek ? Console.OpenStandardOutput() : output,
            Console.IsErrorRedirected ? Console.OpenStandardError() : Plain(StandardError, FileAccess.Write),
            readProperties)
        {
            IsInteractive = isTerminal && !Console.IsInputRedirected,
            IsTerminal = isTerminal,
            ShowsProgress = (isTerminal || output.CanSeek) && !Console.IsErrorRedirected,
            SystemProperties = JavaOptions.ForSecurity(Environment.GetEnvironmentVariables(), isServer: false),
        };
    }

    private static FileStream Plain(int descriptor, FileAccess access) =>
        new(new SafeFileHandle(descriptor, ownsHandle: false), access, bufferSize: 0);
}
