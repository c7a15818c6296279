using System.Collections.Concurrent;
using System.Globalization;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>A node of a cluster: which implementation it runs, and its process.roles.</summary>
internal sealed record NodePlan(bool IsReal, string Roles)
{
    /// <summary>Where it listens.</summary>
    public string Host { get; init; } = "localhost";

    /// <summary>Whether it listens on every address, and only controller.quorum.voters says where its controller is.</summary>
    public bool ListensEverywhere { get; init; }

    /// <summary>Further properties.</summary>
    public IReadOnlyList<string> Properties { get; init; } = [];

    /// <summary>Whether the voters are recorded in the log (KIP-853), and not in controller.quorum.voters.</summary>
    public bool HasDynamicQuorum { get; init; }

    public IReadOnlyList<string> FormatOptions { get; init; } = [];

    /// <summary>Its data directory; null for one of its own.</summary>
    public string? DataDirectory { get; init; }

    /// <summary>The prefix of its command line: a program that launches the node.</summary>
    public IReadOnlyList<string> Launcher { get; init; } = [];
}

/// <summary>
/// The processes, ours or the real Kafka's, of one cluster with the ids 1, 2 and so on. Killed and removed when disposed.
/// </summary>
internal sealed partial class NodeCluster : IAsyncDisposable
{
    public const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qg";

    private readonly ScratchDirectory _scratch = new();
    private readonly List<NodePlan> _plans = [];
    private readonly List<int> _ports = [];
    private readonly List<int> _controllerPorts = [];
    private readonly ConcurrentDictionary<int, BrokerProcess> _running = [];
    private readonly int[] _initialVoters;

    private NodeCluster(NodePlan[] plans)
    {
        Array.ForEach(plans, Add);
        _initialVoters = [.. Enumerable.Range(1, plans.Length).Where(id => plans[id - 1].Roles.Split(',').Contains("controller"))];
        for (int id = 1; id <= plans.Length; id++) WriteProperties(id);
    }

    /// <summary>The directory id of an initial voter of a dynamic quorum.</summary>
    public static string DirectoryId(int id) => $"{(char)('a' + id)}aaaaaaaaaaaaaaaaaaaAA";

    public static NodePlan Ours(string roles = "broker,controller") => new(false, roles);

    public static NodePlan Real(string roles = "broker,controller") => new(true, roles);

    public static string Script(string name, string? home = null) => Path.Combine(home ?? Requirements.BrokerHome, "bin", name);

    /// <summary>One node of ours that is neither formatted nor started.</summary>
    public static NodeCluster OfOne(IEnumerable<string>? properties = null, string? dataDirectory = null, bool staticVoters = false) => new(
    [
        Ours() with
        {
            HasDynamicQuorum = !staticVoters,
            DataDirectory = dataDirectory,
            FormatOptions = ["--standalone", "--ignore-formatted"],
            Properties =
            [
                "share.coordinator.state.topic.replication.factor=1", "share.coordinator.state.topic.min.isr=1", "http.listener=",
                .. properties ?? [],
            ],
        },
    ]);

    /// <summary>Formats and starts all nodes.</summary>
    public static async Task<NodeCluster> StartAsync(params NodePlan[] plans)
    {
        NodeCluster cluster = new(plans);
        try
        {
            for (int id = 1; id <= plans.Length; id++) await cluster.FormatAsync(id);
            await cluster.StartAllAsync();
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    public string Bootstrap(int id = 1) => $"{_plans[id - 1].Host}:{_ports[id - 1]}";

    public int Port(int id = 1) => _ports[id - 1];

    public int ControllerPort(int id = 1) => _controllerPorts[id - 1];

    public string Controller(int id = 1) => $"{_plans[id - 1].Host}:{_controllerPorts[id - 1]}";

    public string PropertiesFile(int id = 1) => _scratch[$"{id}.properties"];

    public string Write(string name, string text) => _scratch.Write(name, text);

    public async Task FormatAsync(int id = 1)
    {
        var plan = _plans[id - 1];
        string[] quorum = !plan.HasDynamicQuorum || plan.FormatOptions.Contains("--standalone") ? []
            : !_initialVoters.Contains(id) ? ["--no-initial-controllers"]
            : ["--initial-controllers", ListVoters(voter => $"{voter}@{Controller(voter)}:{DirectoryId(voter)}")];
        (await CommandResult.RunAsync(
            Script("kafka-storage.sh", Home(plan)),
            ["format", "-t", ClusterId, "-c", PropertiesFile(id), .. quorum, .. plan.FormatOptions],
            environment: new Dictionary<string, string> { ["KAFKA_RELEASE"] = "4.4", ["KAFKA_OPTS"] = Jvm.Options })).Succeeded();
    }

    /// <summary>Starts a process that the caller disposes, and waits until it serves. Another folder may run on the node's data.</summary>
    public Task<BrokerProcess> LaunchAsync(int id = 1, string? home = null, params string[] arguments)
    {
        var plan = _plans[id - 1];
        string[] command = [.. plan.Launcher, Script("kafka-server-start.sh", home ?? Home(plan)), PropertiesFile(id), .. arguments];
        return BrokerProcess.StartAsync(command[0], command[1..]);
    }

    public async Task<BrokerProcess> FormatAndLaunchAsync()
    {
        await FormatAsync();
        return await LaunchAsync();
    }

    /// <summary>Formats the next node, or an emptied one, which learns the voters from the running controllers.</summary>
    public Task FormatLateNodeAsync(int id, string property = "")
    {
        NodePlan plan = Ours() with { HasDynamicQuorum = true, Properties = [property] };
        if (id > _plans.Count) Add(plan);
        else _plans[id - 1] = plan;
        WriteProperties(id);
        return FormatAsync(id);
    }

    /// <summary>Waits until all running brokers know of every acknowledged change.</summary>
    public Task UntilAgreedAsync() => MetadataSpread.UntilEverywhereAsync([.. RunningBrokers.Select(id => _ports[id - 1])]);

    /// <summary>Where a broker listens for clients.</summary>
    public (string Host, int Port) Address(int id) => (_plans[id - 1].Host, _ports[id - 1]);

    /// <summary>Where a controller listens.</summary>
    public (string Host, int Port) ControllerAddress(int id) => (_plans[id - 1].Host, _controllerPorts[id - 1]);

    /// <summary>Where all brokers listen for clients.</summary>
    public IEnumerable<(string Host, int Port)> Addresses => Enumerable.Range(1, _plans.Count).Select(Address);

    /// <summary>Where a node keeps its logs.</summary>
    public string DataDirectory(int id = 1) => _plans[id - 1].DataDirectory ?? _scratch[$"data-{id}"];

    public BrokerProcess Node(int id) => _running[id];

    /// <summary>The nodes that run and serve clients.</summary>
    public IEnumerable<int> RunningBrokers =>
        _running.Keys.Where(id => _plans[id - 1].Roles.Contains("broker", StringComparison.Ordinal)).Order();

    /// <summary>The end of what the running nodes have logged.</summary>
    public string LogTails =>
        string.Join('\n', _running.Select(static node => $"-- node {node.Key}\n{string.Join('\n', node.Value.Output.TakeLast(20))}"));

    /// <summary>If one node fails to start, the others are still recorded, so that none outlives the cluster.</summary>
    public Task StartAllAsync() => Task.WhenAll(Enumerable.Range(1, _plans.Count).Select(StartAsync));

    public async Task StartAsync(int id) => _running[id] = await LaunchAsync(id);

    /// <summary>Power loss for one process.</summary>
    public async Task KillAsync(int id)
    {
        await _running[id].DisposeAsync();
        _running.TryRemove(id, out _);
    }

    public async Task StopAsync(int id)
    {
        await _running[id].StopAsync();
        _running.TryRemove(id, out _);
    }

    /// <summary>The active controller, as one broker reports it.</summary>
    public async Task<int> LeaderAsync(int broker)
    {
        CommandResult status = null!;
        // The tool fails during an election.
        await UntilPassesAsync(async () =>
            status = await KafkaTools.RunAsync("kafka-metadata-quorum", "--bootstrap-server", Bootstrap(broker), "describe", "--status"));
        return int.Parse(LeaderLine().Match(status.Output).Groups[1].Value, CultureInfo.InvariantCulture);
    }

    /// <summary>The active controller and its epoch, as one broker reports them over the wire. Retries until there is one.</summary>
    public async Task<(int Id, int Epoch)> ActiveControllerAsync(int broker)
    {
        var (host, port) = Address(broker);
        (int Id, int Epoch) leader = (-1, -1);
        await UntilAsync(
            async () =>
            {
                using var connection = await AdminConnection.TryOpenAsync(host, port);
                if (connection is not null) leader = await connection.LeaderAsync();
                return leader.Id > 0;
            },
            $"broker {broker} does not know an active controller");
        return leader;
    }

    /// <summary>Creates a topic over the wire through one broker, retrying with new names until it succeeds.</summary>
    public Task CreateAsync(int broker, string topic)
    {
        var (host, port) = Address(broker);
        var attempt = 0;
        return UntilAsync(
            async () =>
            {
                using var connection = await AdminConnection.TryOpenAsync(host, port);
                return connection is not null
                    && await connection.CreateAsync(
                        $"{topic}-{attempt++}", new TopicState(1, "1000")) == ErrorCode.None;
            },
            $"broker {broker} does not get {topic} created");
    }

    /// <summary>Waits until one broker sees exactly these brokers serve.</summary>
    public Task SeesAsync(int broker, params int[] brokers)
    {
        var (host, port) = Address(broker);
        return UntilAsync(
            async () =>
            {
                using var connection = await AdminConnection.TryOpenAsync(host, port);
                return connection is not null && (await connection.BrokersAsync()).SequenceEqual(brokers);
            },
            $"broker {broker} does not see {string.Join(", ", brokers)} serve");
    }

    /// <summary>Creates a topic through one broker, and waits until all brokers know it.</summary>
    public async Task CreateTopicAsync(string topic, int partitions, int broker)
    {
        await KafkaTools.RunAsync(
            "kafka-topics", "--bootstrap-server", Bootstrap(broker), "--create", "--topic", topic, "--partitions", $"{partitions}",
            "--replication-factor", "1");
        await UntilKnownAsync(topic);
    }

    /// <summary>
    /// Waits until every running broker knows a topic and its partitions pass the assertion: a client may request metadata from any broker.
    /// </summary>
    public async Task UntilKnownAsync(string topic, Action<MetadataResponse.MetadataResponsePartition>? assert = null)
    {
        foreach (int broker in RunningBrokers)
        {
            await UntilPassesAsync(async () =>
            {
                var partitions = await PartitionsAsync(topic, broker);
                Assert.True(partitions.Length > 0, $"broker {broker} does not know {topic}");
                if (assert is not null) Assert.All(partitions, assert);
            });
        }
    }

    /// <summary>The partitions of a topic, as one broker reports them over the wire.</summary>
    public async Task<MetadataResponse.MetadataResponsePartition[]> PartitionsAsync(string topic, int broker)
    {
        using var connection = await AdminConnection.OpenAsync(Address(broker));
        return await connection.PartitionsAsync(topic);
    }

    /// <summary>Produces records through one broker and reads them through another.</summary>
    public async Task UseTopicAsync(string topic, int writer, int reader)
    {
        await UntilKnownAsync(topic, static partition => Assert.True(partition.LeaderId > 0));
        await KafkaTools.RunWithInputAsync(
            "kafka-console-producer", string.Concat(Enumerable.Range(0, 20).Select(static n => $"value {n}\n")),
            "--bootstrap-server", Bootstrap(writer), "--topic", topic, "--batch-size", "1");
        var read = await KafkaTools.RunAsync(
            "kafka-get-offsets", "--bootstrap-server", Bootstrap(reader), "--topic", topic);
        Assert.Equal(20, read.Lines.Sum(static line => int.Parse(line[(line.LastIndexOf(':') + 1)..], CultureInfo.InvariantCulture)));
    }

    /// <summary>The leaders of a topic's partitions, as one broker reports them.</summary>
    public async Task<IReadOnlyList<int>> LeadersAsync(string topic, int broker)
    {
        await UntilKnownAsync(topic, static partition => Assert.True(partition.LeaderId > 0));
        var described = await KafkaTools.RunAsync("kafka-topics", "--bootstrap-server", Bootstrap(broker), "--describe", "--topic", topic);
        return [.. PartitionLeader().Matches(described.Output)
            .Select(static match => int.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture))];
    }

    public async Task<IReadOnlyList<string>> TopicsAsync(int broker) =>
        (await KafkaTools.RunAsync("kafka-topics", "--bootstrap-server", Bootstrap(broker), "--list", "--exclude-internal")).Lines;

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _running.Values) await process.DisposeAsync();
        _scratch.Dispose();
    }

    [GeneratedRegex(@"LeaderId:\s+(\d+)")]
    private static partial Regex LeaderLine();

    [GeneratedRegex(@"\tLeader: (-?\d+)\t")]
    private static partial Regex PartitionLeader();

    private static string Home(NodePlan plan) => plan.IsReal ? Requirements.KafkaHome! : Requirements.BrokerHome;

    private void Add(NodePlan plan)
    {
        _plans.Add(plan);
        _ports.Add(Ports.Next());
        _controllerPorts.Add(Ports.Next());
    }

    private void WriteProperties(int id) => File.WriteAllLines(PropertiesFile(id), Properties(id, _plans[id - 1]));

    private string ListVoters(Func<int, string> describe) => string.Join(',', _initialVoters.Select(describe));

    private IEnumerable<string> Properties(int id, NodePlan plan)
    {
        List<string> listeners = [];
        string bound = plan.ListensEverywhere ? "" : plan.Host;
        if (plan.Roles.Contains("broker", StringComparison.Ordinal)) listeners.Add($"PLAINTEXT://{bound}:{_ports[id - 1]}");
        if (plan.Roles.Contains("controller", StringComparison.Ordinal))
        {
            listeners.Add($"CONTROLLER://{bound}:{_controllerPorts[id - 1]}");
        }

        return
        [
            $"process.roles={plan.Roles}",
            $"node.id={id}",
            plan.HasDynamicQuorum ? $"controller.quorum.bootstrap.servers={ListVoters(Controller)}"
                : $"controller.quorum.voters={ListVoters(voter => $"{voter}@{Controller(voter)}")}",
            $"listeners={string.Join(',', listeners)}",
            .. plan.ListensEverywhere ? (string[])[$"advertised.listeners=PLAINTEXT://{Bootstrap(id)}"] : [],
            "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT",
            "controller.listener.names=CONTROLLER",
            $"log.dirs={DataDirectory(id)}",
            "offsets.topic.replication.factor=1",
            "transaction.state.log.replication.factor=1",
            "transaction.state.log.min.isr=1",
            "group.initial.rebalance.delay.ms=0",
            // On a busy machine, Apache Kafka's controller can take longer to start than a broker waits by default.
            "initial.broker.registration.timeout.ms=600000",
            .. plan.Properties,
        ];
    }
}
