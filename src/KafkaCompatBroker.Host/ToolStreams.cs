using System.Collections;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.S3.Msk;
using KafkaCompatBroker.Tools;

namespace KafkaCompatBroker.Host;

/// <summary>The streams and environment of a tool that runs in this process.</summary>
internal static class ToolStreams
{
    private const int StandardInput = 0;
    private const int StandardOutput = 1;
    private const int StandardError = 2;

    public static ToolContext Open(bool requiresServer = false)
    {
        bool isTerminal = !Console.IsOutputRedirected;
        StandardStream? output = OperatingSystem.IsWindows() ? null : new(StandardOutput, ignoresErrors: false);
        IDictionary environment = Environment.GetEnvironmentVariables();
        return new ToolContext(
            output is null ? Console.OpenStandardInput() : new StandardStream(StandardInput, ignoresErrors: false),
            output ?? (OperatingSystem.IsWindows() ? WindowsPipe.OpenOutput() : null) ?? Console.OpenStandardOutput(),
            output is null ? Console.OpenStandardError() : new StandardStream(StandardError, ignoresErrors: true),
            environment)
        {
            RequiresServer = requiresServer,
            IsInteractive = isTerminal && !Console.IsInputRedirected,
            IsTerminal = isTerminal,
            IsErrorTerminal = !Console.IsErrorRedirected,
            ShowsProgress = (isTerminal || output is { IsFile: true }) && !Console.IsErrorRedirected,
            HasLostReader = output is null ? null : output.HasLostReader,
            OpenBucket = RemoteStores.OpenBucket,
            SystemProperties = JavaOptions.ForSecurity(environment, isServer: false),
            CreateMskLogin = static (mechanism, module) => new MskLogin(mechanism, module, TimeProvider.System).Begin,
            ReadNodeProperties = ReadNodeProperties,
            FindIgnoredProperties = IgnoredProperties.Warnings,
        };
    }

    // What a start would refuse is left to check, which the commands run with the unit's own release.
    private static Dictionary<string, string> ReadNodeProperties(string[] arguments, IDictionary variables)
    {
        Dictionary<string, string> properties = NodeProperties.Load(HostOptions.Parse(["start", .. arguments]), variables, new Findings());
        properties.TryAdd(ObservationConfig.ListenerProperty.Name, NodeSetup.DefaultHttpListener);
        return properties;
    }
}
