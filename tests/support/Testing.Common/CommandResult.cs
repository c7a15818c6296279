using System.Diagnostics;

namespace KafkaCompatBroker.Testing;

/// <summary>The exit code and output of a program that has ended.</summary>
public sealed record CommandResult(string Command, int ExitCode, string Output, string Errors)
{
    public IReadOnlyList<string> Lines => Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Runs a program; one that does not end in time is killed and fails the test.</summary>
    public static async Task<CommandResult> RunAsync(
        string program, IEnumerable<string> arguments, string? input = null, IReadOnlyDictionary<string, string>? environment = null,
        string? workingDirectory = null, int minutesMax = 3)
    {
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = workingDirectory ?? Path.GetTempPath(),
        };
        foreach (var (name, value) in environment ?? new Dictionary<string, string>())
        {
            start.Environment[name] = value;
        }

        using var process = Process.Start(start)!;
        var output = process.StandardOutput.ReadToEndAsync();
        var errors = process.StandardError.ReadToEndAsync();
        await WriteInput(process, input);
        var command = $"{program} {string.Join(' ', start.ArgumentList)}";
        using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(minutesMax));
        try
        {
            await Task.WhenAll(process.WaitForExitAsync(limit.Token), output, errors).WaitAsync(limit.Token);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);

            // A process that has outlived its parent is not killed, and keeps the pipes open.
            Task printed = Task.WhenAll(output, errors);
            await printed.WaitAsync(TimeSpan.FromSeconds(10)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            string text = printed.IsCompleted ? $"{await output}\n{await errors}" : "A process that it has started is still running.";
            Assert.Fail($"{command} did not end within {minutesMax} minutes:\n{text}");
        }

        return new(command, process.ExitCode, await output, await errors);
    }

    /// <summary>Fails the test unless the program ended with 0.</summary>
    public CommandResult Succeeded()
    {
        Assert.True(ExitCode == 0, $"{Command} ended with {ExitCode}:\n{Output}\n{Errors}");
        return this;
    }

    private static async Task WriteInput(Process process, string? input)
    {
        try
        {
            await process.StandardInput.WriteAsync(input);
            process.StandardInput.Close();
        }
        catch (IOException)
        {
            // The program ended without reading; its exit code says why.
        }
    }
}
