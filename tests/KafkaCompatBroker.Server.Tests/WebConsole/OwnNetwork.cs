using System.Diagnostics;
using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.WebConsole.Tests;

/// <summary>Runs a test in a network namespace, where it can listen beyond loopback although no other machine reaches it.</summary>
internal static class OwnNetwork
{
    public const string Outside = "192.0.2.1";
    public const string Private = "198.51.100.1";

    private const string Mark = "KAFKA_TEST_HAS_OWN_NETWORK";
    private const string SystemAuthorities = "SSL_CERT_FILE";

    private static readonly string[] Launcher =
    [
        "--user", "--map-root-user", "--net", "sh", "-ec",
        $"ip link set lo up; ip address add {Outside} dev lo; ip address add {Private} dev lo; exec \"$@\"", "sh",
    ];

    /// <summary>Starts another process for the calling test, and runs the body in that one.</summary>
    /// <param name="body">Gets the file of the CAs that the system trusts, which it must write before it uses TLS.</param>
    public static async Task RunAsync(Func<string, Task> body, [CallerMemberName] string test = "")
    {
        if (Environment.GetEnvironmentVariable(Mark) is not null)
        {
            await body(Environment.GetEnvironmentVariable(SystemAuthorities)!);
            return;
        }

        using ScratchDirectory scratch = new();
        CommandResult result = await CommandResult.RunAsync(
            "unshare", [.. Launcher, "dotnet", "test", typeof(OwnNetwork).Assembly.Location, "--filter", test],
            environment: new Dictionary<string, string>
            {
                [Mark] = "1",
                [SystemAuthorities] = Path.Combine(scratch.Path, "system.pem"),
                ["DOTNET_CLI_UI_LANGUAGE"] = "en",
            },
            minutesMax: 12);
        Assert.Matches(@"Passed: +1\b", result.Succeeded().Output);
    }

    internal sealed class OwnNetworkFactAttribute : FactAttribute
    {
        public OwnNetworkFactAttribute()
        {
            if (!OperatingSystem.IsLinux() || !File.Exists("/usr/bin/unshare") || !Works()) Skip = "Needs unshare, ip and user namespaces.";
        }

        private static bool Works()
        {
            using Process probe = Process.Start("unshare", [.. Launcher, "true"]);
            probe.WaitForExit();
            return probe.ExitCode == 0;
        }
    }
}
