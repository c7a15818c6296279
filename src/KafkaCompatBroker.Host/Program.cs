using System.Reflection;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Host.Configuration;
using KafkaCompatBroker.Host.Logging;
using KafkaCompatBroker.Security.Kerberos;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.Tools;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Formatting;
using KafkaCompatBroker.Tools.Machines;
using KafkaCompatBroker.Tools.Tiering;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Host;

/// <summary>The entry point: runs a command, and prints one line for any failure.</summary>
internal static class Program
{
    private const int Success = 0;
    private const int Failure = 1;

    public static int Main(string[] arguments)
    {
        ProcessLimits.RaiseDescriptorsMax();
        RuntimePools.FitToMemory();
        if (JavaOptions.OfProcess("java.security.krb5.conf") is { } realms) KerberosLibrary.Configure(realms);

        // .NET reads this switch once, before its first socket or look-up.
        if (bool.TryParse(JavaOptions.OfProcess("java.net.preferIPv4Stack"), out bool isIPv4Only) && isIPv4Only)
        {
            AppContext.SetSwitch("System.Net.DisableIPv6", true);
        }

        // The scripts that have Apache Kafka's names mark their calls, because its tools have no default cluster.
        bool requiresServer = arguments is ["--require-server", _, ..];
        if (requiresServer) arguments = arguments[1..];
        try
        {
            using BackupHeap? heap = arguments is ["backup", ..] ? new() : null;
            return arguments is [var name, .. var rest] && Toolbox.Run(name, rest, () => ToolStreams.Open(requiresServer)) is { } exitCode
                ? exitCode : Run(arguments, isScript: requiresServer);
        }
        catch (Exception problem)
        {
            // A node that has failed must end even if nobody reads standard error.
            Thread report = new(() => Console.Error.WriteLine(OperatorMessage.Of(problem))) { IsBackground = true };
            report.Start();
            report.Join(ConsoleLog.ExitTimeout);
            return Failure;
        }
    }

    private static int Run(string[] arguments, bool isScript)
    {
        HostOptions options = HostOptions.Parse(arguments);
        switch (options.Verb)
        {
            case HostVerb.Version:
                Console.WriteLine($"KafkaCompatBroker {Version()}, compatible with Apache Kafka 4.4, on .NET {Environment.Version}");
                return Success;
            case HostVerb.Help:
                Console.WriteLine(options.Arguments is [var name] ? Usage.Of(HostCommand.Find(name)!) : Usage.Text);
                return Success;
            case HostVerb.Complete:
                Complete([.. options.Arguments]);
                return Success;
            case HostVerb.Storage:
                StorageCommand storage = new(Console.Out, Console.Error, ReadProperties, TimeProvider.System) { ShowsUsage = isScript };
                return storage.Run(options.Arguments);
            case HostVerb.Tier:
                return RunTier([.. options.Arguments]);
            case HostVerb.Stop when OperatingSystem.IsWindows():
                return StopEvent.SetAll() ? Success : throw new UsageException("No kafka server to stop");
            case HostVerb.Check:
                return CheckRun.Run(options, Environment.GetEnvironmentVariables(), Console.Out, FindUpgradeSteps) ? Success : Failure;
            default:
                YoungGeneration.FitToPlan(arguments);
                RunNode(options);
                return Success;
        }
    }

    private static void Complete(string[] words)
    {
        foreach (string choice in TabCompletion.Choices(HostCommand.ProgramOutline, words[..^1], words[^1])) Console.WriteLine(choice);
    }

    private static UpgradeAdvice FindUpgradeSteps(BrokerConfig node)
    {
        using ToolContext context = ToolStreams.Open();
        return UpgradeCheck.Find(context, node, Version());
    }

    private static int RunTier(string[] arguments)
    {
        using ToolContext context = ToolStreams.Open();
        return new TierCommand(file => RemoteStores.Open(file, context.Environment)).Run(arguments, context);
    }

    private static void RunNode(HostOptions options)
    {
        ServerLogFile? logFile = ServerLogFile.In(Environment.GetEnvironmentVariable("LOG_DIR"));
        try
        {
            new NodeRun(options, Environment.GetEnvironmentVariables(), Workers.Time, logFile, FailureExit.Install)
                .RunAsync().GetAwaiter().GetResult();
        }
        catch (Exception problem) when (logFile is { HasLines: false })
        {
            // The node's log has not begun, and a service manager may discard standard error.
            LogLine line = new(LogLevel.Error, "kafka.Kafka$", default, OperatorMessage.Of(problem), Cause: null);
            logFile.Append(line.ToText(TimeProvider.System.GetLocalNow()));
            throw;
        }
    }

    private static Dictionary<string, string> ReadProperties(string file) =>
        ConfigProviders.Resolve(JavaProperties.ReadFile(file), Environment.GetEnvironmentVariables());

    private static string Version() =>
        typeof(Program).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()!.InformationalVersion;
}
