using System.Diagnostics;
using System.Runtime.Versioning;
using KafkaCompatBroker.Host.Configuration;

namespace KafkaCompatBroker.Host.Tests;

/// <summary>The image's start script, around a program that only prints its properties file and its variables.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ImageScripts : IDisposable
{
    private const string Mark = "--- ";

    public ImageScripts()
    {
        string sources = Path.Combine(Folders.Repository, "src", "KafkaCompatBroker.Host");
        Copy(Path.Combine(sources, "docker"), Root["etc/kafka/docker"]);
        Copy(Path.Combine(sources, "packaging", "config"), Root["opt/kafka/config"]);
        WriteProgram("opt/kafka/kafka-broker", $"echo \"{Mark}$3\"; env");
        WriteProgram("getent", "echo 192.0.2.7 STREAM");
    }

    public ScratchDirectory Root { get; } = new();

    /// <summary>The properties are null if the script has refused. The text has what the script and the node have said.</summary>
    public async Task<(Dictionary<string, string>? Properties, string Text)> StartAsync(IEnumerable<string> variables)
    {
        ProcessStartInfo start = new("bash", [Root["etc/kafka/docker/run"], $"KAFKA_LOG_DIRS={Root["data"]}", .. variables])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        start.Environment.Clear();
        start.Environment["PATH"] = $"{Root.Path}:{Environment.GetEnvironmentVariable("PATH")}";
        using Process run = Process.Start(start)!;
        string[] parts = (await run.StandardOutput.ReadToEndAsync()).Split(Mark);
        string said = parts[0] + await run.StandardError.ReadToEndAsync();
        await run.WaitForExitAsync();
        if (run.ExitCode != 0) return (null, said);

        string[] lines = parts[1].TrimEnd('\n').Split('\n');
        Findings findings = new();
        Dictionary<string, string> properties = NodeProperties.Load(
            new HostOptions(HostVerb.Start, lines[0] == "" ? null : lines[0], [], AutoFormat: true, []),
            lines[1..].Select(static line => line.Split('=', 2)).ToDictionary(static pair => pair[0], static pair => pair[1]), findings);
        return (findings.Errors is [] ? properties : null, said + string.Join('\n', findings.Errors));
    }

    public void Dispose() => Root.Dispose();

    private static void Copy(string from, string to)
    {
        Directory.CreateDirectory(to);
        foreach (string file in Directory.GetFiles(from)) File.Copy(file, Path.Combine(to, Path.GetFileName(file)));
    }

    private void WriteProgram(string path, string command) =>
        File.SetUnixFileMode(Root.Write(path, $"#!/bin/sh\n{command}\n"), UnixFileMode.UserRead | UnixFileMode.UserExecute);
}
