using System.Diagnostics;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster local: three nodes on loopback, without security, for learning.</summary>
internal sealed class LocalCluster(ToolContext context, GivenOptions given)
{
    // Far longer than a start or a controlled shutdown takes on a busy machine.
    private const int WaitMinutes = 3;
    private const int WaitMs = WaitMinutes * 60_000;
    private const string Controllers = "localhost:19093,localhost:29093,localhost:39093";

    private static readonly int[] Ids = [1, 2, 3];
    private static readonly Option Dir = new("dir", "DIRECTORY", "For their properties, logs and data; by default kafka-local.");
    private static readonly Option Override = new(
        "override", "NAME=VALUE",
        "A property of all nodes, kept in their files. Nodes 2 and 3 get the next ports, as with "
        + "schema.registry.listeners=http://localhost:8081.");

    private static readonly Option StopAll = new("stop", null, "Shuts down the nodes of this directory, and no others. The data stays.");
    private static readonly Option NodeId = new("node-id", "ID", "With --stop: only this node.");

    private readonly string _directory = Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Value(Dir.Name) ?? "kafka-local"));
    private readonly LocalOverrides _overrides = new(given, Override);

    public static GroupCommand Command { get; } = new(
        "local", "starts or stops three nodes on this machine, for learning. A repeat starts those that are stopped",
        [Dir, Override, StopAll, NodeId], static (context, _, given) => new LocalCluster(context, given).Run());

    private LocalNode[] Nodes => [.. Ids.Select(id => new LocalNode(_directory, id))];

    private string StopCommand =>
        $"kafka-broker cluster local --stop{(given.Has(Dir.Name) ? $" --dir {ShellText.Quote(_directory)}" : "")}";

    /// <summary>Whether a running node has the quorum that this command sets up.</summary>
    public static bool HasNode(NodeConfiguration node) => node.ValueOf("controller.quorum.bootstrap.servers") == Controllers;

    private void Run()
    {
        given.Exclude(StopAll.Name, Override.Name);
        if (given.Has(StopAll.Name)) Stop();
        else if (given.Has(NodeId.Name)) throw given.Missing(StopAll.Name);
        else Start();
    }

    private void Stop()
    {
        int? only = given.Int(NodeId.Name);
        LocalNode[] chosen = Array.FindAll(Nodes, node => node.Id == (only ?? node.Id));
        if (chosen is []) throw given.Refuse($"--{NodeId.Name} must be one of {string.Join(", ", Ids)}");
        if (!File.Exists(Nodes[0].PropertiesFile)) throw new ToolFailure($"{_directory} has no local cluster. Name its --dir.");
        LocalNode[] own = Array.FindAll(chosen, static node => node.HasOwnProcess);
        foreach (LocalNode node in own) node.RequestStop();
        context.Poll(() => !own.Any(static node => node.HasOwnProcess), WaitMs);
        foreach (LocalNode node in own)
        {
            context.Say(!node.HasOwnProcess ? $"Node {node.Id} has stopped."
                : throw new ToolFailure($"Node {node.Id} is still shutting down after {WaitMinutes} minutes. See {node.LogFile}."));
        }

        if (chosen.Except(own).Where(static node => node.IsRunning).Select(static node => node.Id).ToArray() is [_, ..] others)
        {
            throw new ToolFailure(
                $"These nodes still run, because they were started by hand or by an earlier release: {string.Join(", ", others)}. "
                + "Stop their processes with Ctrl-C or SIGTERM.");
        }

        if (own is []) context.Say(only is null ? $"No node of {_directory} is running." : $"Node {only} is not running.");
    }

    private void Start()
    {
        if (!Path.Exists(_directory)) PrivateFiles.CreateDirectory(_directory, Create);
        if (!File.Exists(Nodes[0].PropertiesFile)) throw new ToolFailure($"{_directory} has other files. Name a new --dir.");
        if (Nodes.Select(static node => node.DataDirectory).FirstOrDefault(static path => !Directory.Exists(path)) is { } removed)
        {
            throw new ToolFailure($"{removed} has been removed. Put it back. To begin again, run {StopCommand}, and delete {_directory}.");
        }

        Dictionary<LocalNode, byte[]> before =
            Nodes.Where(IsChanged).ToDictionary(static node => node, static node => File.ReadAllBytes(node.PropertiesFile));
        Dictionary<LocalNode, BrokerConfig> configs;
        try
        {
            foreach (LocalNode node in before.Keys)
            {
                Write(node, PropertiesText.With(JavaProperties.ReadText(node.PropertiesFile), _overrides.Of(node.Id)));
            }

            configs = Nodes.ToDictionary(static node => node, ReadConfig);
            foreach (string warning in context.FindIgnoredProperties?.Invoke(ReadProperties(Nodes[0])) ?? []) context.Log("WARN", warning);
            StartStopped(configs);
        }
        catch (Exception problem) when (ToolFailure.Covers(problem))
        {
            // A value that the nodes refuse must not stop the next start too.
            foreach ((LocalNode node, byte[] content) in before) File.WriteAllBytes(node.PropertiesFile, content);
            throw;
        }

        Report(configs);
    }

    private static void Write(LocalNode node, string text) => File.WriteAllBytes(node.PropertiesFile, PropertiesText.Encode(text));

    /// <exception cref="ToolFailure">The node runs, and would not get the new value.</exception>
    private bool IsChanged(LocalNode node)
    {
        Dictionary<string, string> stored = JavaProperties.ReadFile(node.PropertiesFile);
        string? name = _overrides.Of(node.Id).FirstOrDefault(pair => stored.GetValueOrDefault(pair.Key) != pair.Value).Key;
        return name is null || !node.IsRunning ? name is not null : throw new ToolFailure(
            $"Node {node.Id} runs with another value of {name}. Run {StopCommand}, and repeat this command. Nothing was changed.");
    }

    private Dictionary<string, string> ReadProperties(LocalNode node, params IEnumerable<string> options) =>
        (context.ReadNodeProperties ?? throw new ToolFailure("Only the executable kafka-broker can start nodes."))(
            [node.PropertiesFile, .. options], context.Environment);

    private Dictionary<string, string> ReadOverridden(LocalNode node) =>
        ReadProperties(node, _overrides.Of(node.Id).Select(static pair => $"--override={pair.Key}={pair.Value}"));

    private BrokerConfig ReadConfig(LocalNode node)
    {
        Dictionary<string, string> actual = ReadProperties(node);
        Dictionary<string, string> wanted = ReadOverridden(node);
        string? lost = _overrides.Of(node.Id).Keys.FirstOrDefault(name => actual.GetValueOrDefault(name) != wanted.GetValueOrDefault(name));
        return lost is null ? BrokerConfig.From(actual)
            : throw new ToolFailure($"A KAFKA_* variable sets {lost} too, and would win over the nodes' files. Unset it.");
    }

    private void StartStopped(Dictionary<LocalNode, BrokerConfig> configs)
    {
        Dictionary<LocalNode, Process> started = [];
        bool isReady = context.Poll(
            () =>
            {
                // In every round, because a node may still have been shutting down.
                foreach (LocalNode node in Nodes.Where(node => !started.ContainsKey(node) && !node.IsRunning)) started[node] = node.Start();
                return started.Values.Any(static process => process.HasExited) || Nodes.All(IsReady);
            },
            WaitMs);
        LocalNode? failed = started.FirstOrDefault(static node => node.Value.HasExited).Key
            ?? (isReady ? null : Array.Find(Nodes, node => !IsReady(node)));
        if (failed is null) return;
        string lastLine = failed.ReadLog().TrimEnd().Split('\n')[^1];
        foreach (Process process in started.Values)
        {
            // On Windows the node is a child of cmd.exe.
            process.Kill(entireProcessTree: OperatingSystem.IsWindows());
            process.WaitForExit();
        }

        throw new ToolFailure($"Node {failed.Id} has not started. {failed.LogFile} ends with: {lastLine}");

        // Another cluster may respond on these ports, so the node's own log counts too. One that was started by hand logs elsewhere.
        bool IsReady(LocalNode node) =>
            (started.ContainsKey(node) || node.HasOwnProcess
                ? node.ReadLog().Contains("Kafka Server started", StringComparison.Ordinal) : node.IsRunning)
            && (configs[node].Observation.Port is null or 0 || NodeHealth.Read(configs[node]) is { IsReady: true });
    }

    private void Report(Dictionary<LocalNode, BrokerConfig> configs)
    {
        context.Say($"Three nodes run on {string.Join(',', Ids.Select(static id => $"localhost:{id}9092"))}.");
        if (configs[Nodes[0]].Observation is { Port: > 0 and var port, Host: var host } http)
        {
            string address = NodeIdentity.Join(host is "" or "0.0.0.0" or "::" or "127.0.0.1" ? "localhost" : host, port);
            context.Say($"The console is at http{(http.Console.HasTls ? "s" : "")}://{address}.");
        }

        string[] registries =
            [.. Nodes.Select(node => ReadProperties(node).GetValueOrDefault(RegistryConfig.ListenersProperty.Name, "")).Except([""])];
        if (registries is not []) context.Say($"The Schema Registry is at {string.Join(',', registries)}.");
        context.Say($"The files are in {_directory}. To stop the nodes: {StopCommand}");
    }

    private void Create(string directory)
    {
        string clusterId = $"{RandomId.Next()}";
        QuorumChoice voters = new(Controllers: string.Join(',', Ids.Select(static id => $"{id}@localhost:{id}9093:{RandomId.Next()}")));
        foreach (int id in Ids)
        {
            LocalNode node = new(directory, id);
            string text = $"""
                process.roles=broker,controller
                node.id={id}
                controller.quorum.bootstrap.servers={Controllers}
                listeners=PLAINTEXT://localhost:{id}9092,CONTROLLER://localhost:{id}9093
                controller.listener.names=CONTROLLER
                http.listener=127.0.0.1:{id}9404
                log.dirs=node{id}-data
                default.replication.factor=3
                min.insync.replicas=2

                """;
            Write(node, text);

            // A bad value leaves no directory behind.
            _ = BrokerConfig.From(ReadOverridden(node));
            Dictionary<string, string> properties = new(JavaProperties.Parse(text)) { ["log.dirs"] = node.DataDirectory };
            new DataDirectories(BrokerConfig.From(properties), properties).Format(clusterId, context.Time, voters);
        }
    }
}
