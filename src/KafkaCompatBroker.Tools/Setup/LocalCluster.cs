using System.Diagnostics;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Storage;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Machines;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>kafka-broker cluster local: three nodes on loopback, without security, for learning.</summary>
internal static class LocalCluster
{
    private static readonly int[] Ids = [1, 2, 3];

    public static GroupCommand Command { get; } = new(
        "local", "starts three nodes on this machine, for learning. A repeat starts those that are stopped",
        [new("dir", "DIRECTORY", "For their properties, logs and data; by default kafka-local.")],
        static (context, _, given) =>
            Run(context, Path.TrimEndingDirectorySeparator(Path.GetFullPath(given.Value("dir") ?? "kafka-local"))));

    private static void Run(ToolContext context, string directory)
    {
        if (OperatingSystem.IsWindows()) throw new ToolFailure("This command needs Linux or macOS. Use WSL, or deploy/compose.yaml.");
        if (!Path.Exists(directory)) PrivateFiles.CreateDirectory(directory, unfinished => Create(context, unfinished));
        if (!File.Exists(PathOf(directory, 1, ".properties"))) throw new ToolFailure($"{directory} has other files. Name a new --dir.");
        Dictionary<int, string> data = Ids.ToDictionary(id => id, id => DataOf(directory, id));
        if (data.Values.FirstOrDefault(static path => !Directory.Exists(path)) is { } removed)
        {
            throw new ToolFailure($"{removed} has been removed. Put it back, or stop the nodes and delete {directory} to begin again.");
        }

        Dictionary<int, Process> started = Ids.Where(id => IsStopped(data[id])).ToDictionary(id => id, id => Start(directory, id));
        context.Poll(() =>
        {
            if (started.FirstOrDefault(static node => node.Value.HasExited) is (var failed, not null))
            {
                foreach (Process process in started.Values) process.Kill();
                string log = PathOf(directory, failed, ".log");
                throw new ToolFailure($"Node {failed} has not started. {log} ends with: {File.ReadLines(log).LastOrDefault()}");
            }

            // It was still shutting down.
            foreach (int id in Ids.Where(id => !started.ContainsKey(id) && IsStopped(data[id]))) started[id] = Start(directory, id);
            return Ids.All(IsReady);
        });

        context.Say($"Three nodes run on {string.Join(',', Ids.Select(static id => $"localhost:{id}9092"))}.");
        context.Say($"The console is at http://localhost:19404, and the files are in {directory}. kafka-server-stop.sh stops the nodes.");

        // Another cluster may respond on these ports, so the node's own log counts too.
        bool IsReady(int id) => File.ReadAllText(PathOf(directory, id, ".log")).Contains("Kafka Server started", StringComparison.Ordinal)
            && NodeHealth.Read($"http://127.0.0.1:{id}9404") is { IsReady: true };
    }

    private static string PathOf(string directory, int id, string ending) => Path.Combine(directory, $"node{id}{ending}");

    // The first log directory, which the user may have changed. A relative one starts at the cluster's directory.
    private static string DataOf(string directory, int id)
    {
        ConfigResolver properties = new(JavaProperties.ReadFile(PathOf(directory, id, ".properties")));
        return Path.Combine(directory, BrokerConfig.NamedDirectories(properties.BrokerValues(DynamicBrokerConfigs.None))[0]);
    }

    private static void Create(ToolContext context, string directory)
    {
        string clusterId = $"{RandomId.Next()}";
        QuorumChoice voters = new(Controllers: string.Join(',', Ids.Select(static id => $"{id}@localhost:{id}9093:{RandomId.Next()}")));
        foreach (int id in Ids)
        {
            string text = $"""
                process.roles=broker,controller
                node.id={id}
                controller.quorum.bootstrap.servers=localhost:19093,localhost:29093,localhost:39093
                listeners=PLAINTEXT://localhost:{id}9092,CONTROLLER://localhost:{id}9093
                controller.listener.names=CONTROLLER
                http.listener=127.0.0.1:{id}9404
                log.dirs=node{id}-data
                default.replication.factor=3
                min.insync.replicas=2

                """;
            File.WriteAllText(PathOf(directory, id, ".properties"), text);
            Dictionary<string, string> properties = new(JavaProperties.Parse(text)) { ["log.dirs"] = PathOf(directory, id, "-data") };
            new DataDirectories(BrokerConfig.From(properties), properties).Format(clusterId, context.Time, voters);
        }
    }

    private static bool IsStopped(string data)
    {
        using DirectoryLock? free = DirectoryLock.TryTake(data);
        return free is not null;
    }

    private static Process Start(string directory, int id)
    {
        File.WriteAllText(PathOf(directory, id, ".log"), "");
        string program = Environment.ProcessPath!;
        string[] command = Path.GetFileName(program) == "dotnet" ? [program, Environment.GetCommandLineArgs()[0]] : [program];
        string script = $"exec nohup \"$@\" start node{id}.properties >> node{id}.log 2>&1 < /dev/null";
        return Process.Start(new ProcessStartInfo("/bin/sh", ["-c", script, "sh", .. command]) { WorkingDirectory = directory })!;
    }
}
