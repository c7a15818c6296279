using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>Apache Kafka's command-line tools, one after the other in one JVM: a start of it takes longer than most of them.</summary>
internal sealed class ToolSession : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private static readonly Dictionary<string, string> Classes = new(StringComparer.Ordinal)
    {
        ["kafka-acls"] = "org.apache.kafka.tools.AclCommand",
        ["kafka-client-metrics"] = "org.apache.kafka.tools.ClientMetricsCommand",
        ["kafka-cluster"] = "org.apache.kafka.tools.ClusterTool",
        ["kafka-configs"] = "kafka.admin.ConfigCommand",
        ["kafka-consumer-groups"] = "org.apache.kafka.tools.consumer.group.ConsumerGroupCommand",
        ["kafka-delegation-tokens"] = "org.apache.kafka.tools.DelegationTokenCommand",
        ["kafka-features"] = "org.apache.kafka.tools.FeatureCommand",
        ["kafka-get-offsets"] = "org.apache.kafka.tools.GetOffsetShell",
        ["kafka-groups"] = "org.apache.kafka.tools.GroupsCommand",
        ["kafka-leader-election"] = "org.apache.kafka.tools.LeaderElectionCommand",
        ["kafka-log-dirs"] = "org.apache.kafka.tools.LogDirsCommand",
        ["kafka-metadata-quorum"] = "org.apache.kafka.tools.MetadataQuorumCommand",
        ["kafka-reassign-partitions"] = "org.apache.kafka.tools.reassign.ReassignPartitionsCommand",
        ["kafka-topics"] = "org.apache.kafka.tools.TopicCommand",
        ["kafka-transactions"] = "org.apache.kafka.tools.TransactionsCommand",
    };

    // They end with the test process, which holds their standard input.
    private static readonly ConcurrentStack<ToolSession> Idle = new();

    private readonly Process _process;
    private NodeCluster? _cluster;

    private ToolSession(string release, params string[] options)
    {
        var source = Path.Combine(
            Requirements.RepositoryRoot, "tests", "KafkaCompatBroker.Compatibility.Tests", "Fixtures", "ToolSession.java");
        _process = Process.Start(new ProcessStartInfo(Folders.Script(Requirements.KafkaHome!, "kafka-run-class"), [source, .. options])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = Path.GetTempPath(),
            Environment = { ["KAFKA_RELEASE"] = release, ["KAFKA_OPTS"] = Jvm.Options, ["KAFKA_LOG4J_OPTS"] = Jvm.LogOption("error") },
        })!;
        _process.BeginErrorReadLine();
    }

    /// <summary>A session of the newest release, which knows every feature level. Errors are part of what its tools print.</summary>
    /// <param name="cluster">Each tool starts when all its nodes know what the tools before have changed.</param>
    public static ToolSession Start(NodeCluster cluster) => new("4.4") { _cluster = cluster };

    public static bool CanRun(string tool) => Classes.ContainsKey(tool);

    /// <summary>Runs a tool in a session that no other test uses at the moment, and gives its standard output alone.</summary>
    public static async Task<CommandResult> RunInAnyAsync(string tool, string[] arguments)
    {
        ToolSession session = Idle.TryPop(out ToolSession? idle) ? idle : new("4.3", "--errors-apart");
        CommandResult result = await session.TryAsync(tool, arguments);
        Idle.Push(session);
        return result.Succeeded();
    }

    /// <summary>Runs a tool; one that fails, or does not end within 90 seconds, fails the test.</summary>
    public async Task<CommandResult> RunAsync(string tool, params string[] arguments) => (await TryAsync(tool, arguments)).Succeeded();

    /// <summary>Runs a tool that is meant to fail, and gives back what it printed.</summary>
    public async Task<string> FailAsync(string tool, params string[] arguments)
    {
        var result = await TryAsync(tool, arguments);
        Assert.True(result.ExitCode != 0, $"{result.Command} did not fail:\n{result.Output}");
        return result.Output;
    }

    public async Task<CommandResult> TryAsync(string tool, params string[] arguments)
    {
        if (_cluster is not null) await _cluster.UntilAgreedAsync();
        using var limit = new CancellationTokenSource(Limit);
        var command = $"{tool} {string.Join(' ', arguments)}";
        try
        {
            await _process.StandardInput.WriteLineAsync(string.Join('\t', arguments.Prepend(Classes[tool])).AsMemory(), limit.Token);
            await _process.StandardInput.FlushAsync(limit.Token);
            List<string> lines = [];
            while (await _process.StandardOutput.ReadLineAsync(limit.Token) is { } line)
            {
                if (line.StartsWith('\0'))
                {
                    return new(command, int.Parse(line[1..], CultureInfo.InvariantCulture), string.Join('\n', lines), "");
                }

                lines.Add(line);
            }

            Assert.Fail($"{command} ended the JVM:\n{string.Join('\n', lines)}");
        }
        catch (OperationCanceledException)
        {
            // Kill it, so that its remaining output is not mistaken for that of another tool.
            _process.Kill(entireProcessTree: true);
            Assert.Fail($"{command} did not end within {Limit.TotalSeconds} s.");
        }

        throw new UnreachableException();
    }

    public async ValueTask DisposeAsync()
    {
        _process.Kill(entireProcessTree: true);
        await _process.WaitForExitAsync();
        _process.Dispose();
    }
}
