using System.Text;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>Runs the command-line tools in this process.</summary>
internal static class Commands
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    public static Task<string> RunAsync(TestBroker broker, string line, int exitCode = 0) => RunAsync(broker.Port, line, exitCode);

    /// <returns>The standard output and the standard error.</returns>
    public static async Task<string> RunAsync(int port, string line, int exitCode = 0)
    {
        (int result, string text) = await TryAsync(port, line);
        Assert.True(result == exitCode, $"{line} exited with {result}:\n{text}");
        return text;
    }

    public static async Task<(int ExitCode, string Text)> TryAsync(int port, string line)
    {
        using CancellationTokenSource stop = new(Timeout);
        using MemoryStream output = new();
        string[] words = line.Split(' ');
        int? result = await Task.Run(() => Toolbox.Run(
            words[0], ["--bootstrap-server", $"127.0.0.1:{port}", .. words[1..]],
            () => new ToolContext(Stream.Null, output, output, new Dictionary<string, string>()) { Stop = stop.Token }));
        return (result!.Value, Encoding.UTF8.GetString(output.ToArray()));
    }
}
