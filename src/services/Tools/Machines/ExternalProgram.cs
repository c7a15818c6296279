using System.ComponentModel;
using System.Diagnostics;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>Runs a program of this machine.</summary>
internal static class ExternalProgram
{
    public static void Require(string program, params string[] arguments)
    {
        if (!Succeeds(new(program, arguments), out string output))
        {
            throw new ToolFailure($"{program} {string.Join(' ', arguments)} has failed: {output}");
        }
    }

    public static bool Succeeds(ProcessStartInfo start, out string output)
    {
        using Process process = Start(start);
        Task<string> errors = process.StandardError.ReadToEndAsync();
        output = $"{process.StandardOutput.ReadToEnd()}{errors.GetAwaiter().GetResult()}".Trim();
        process.WaitForExit();
        return process.ExitCode == 0;
    }

    /// <summary>The program gets none of this command's streams, because ssh would wait for it.</summary>
    public static Process Start(ProcessStartInfo start)
    {
        start.RedirectStandardInput = start.RedirectStandardOutput = start.RedirectStandardError = true;

        // .NET would look in the current directory first, and these commands run as root.
        start.FileName = (Environment.GetEnvironmentVariable("PATH") ?? "/usr/bin:/bin").Split(':').Where(Path.IsPathRooted)
            .Select(directory => Path.Combine(directory, start.FileName)).FirstOrDefault(File.Exists)
            ?? throw new ToolFailure($"This machine has no {start.FileName}.");
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception cause)
        {
            throw new ToolFailure($"Cannot run {start.FileName}: {cause.Message}");
        }
    }
}
