using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Storage.Metadata;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Configs;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>kafka-broker recover: one command for each loss of disks or metadata, run on the node.</summary>
internal sealed class RecoverTool
{
    private const int NoticeMsMax = 30_000;
    private const string StartAll = "run kafka-broker nodes start on every node.";

    private static readonly Option[] Asking = [RecoveryPlan.Yes, RecoveryPlan.DryRun];
    private static readonly Option ClusterId =
        new("cluster-id", "ID", "Supplies the cluster's id if this machine has lost it. It is in the other nodes' meta.properties.");

    private readonly ToolContext _context;
    private readonly GivenOptions _given;
    private readonly Machine _machine;
    private readonly BrokerConfig _node;
    private readonly NodeDisks _disks;
    private readonly Membership _membership;
    private readonly RecoveryPlan _plan;

    private RecoverTool(ToolContext context, GivenOptions given)
    {
        (_context, _given) = (context, given);
        _machine = new(context);
        _node = _machine.Check();
        _disks = new(_node);
        _membership = new(context, given, _machine, _node);
        _plan = new(context, given);
    }

    public static CommandGroup Commands { get; } = new(
        "recover",
        new("disk", "on a node with an empty disk, while the quorum works: joins, votes, and copies its replicas",
            [.. Asking, BalanceClient.Timeout, NodeRestart.Unavoidable, PropertyCheck.Accept],
            static (context, _, given) => new RecoverTool(context, given).ReplaceDisk()),
        new("voters", "on the surviving voter: prints the list for recover majority", [Option.Json],
            static (context, _, given) => PrintVoters(context, given.Has(Option.Json.Name))),
        new("majority", "on ONE voter with an empty disk: votes as its lost disk, so that the survivor is elected",
            [
                .. Asking, RecoveryPlan.Aside, ClusterId, BalanceClient.Timeout, PropertyCheck.Accept,
                new("voters", "LIST", "Takes the list that recover voters printed. A static quorum does not need it."),
            ],
            static (context, _, given) => new RecoverTool(context, given).RegainMajority()),
        new("accept-loss", "on a stopped voter with a damaged metadata log: lets it vote with what is left",
            [.. Asking, RecoveryPlan.Aside], static (context, _, given) => new RecoverTool(context, given).AcceptLoss()),
        new("restored", "on each stopped controller that has got an older disk back: makes partitions compare their logs", Asking,
            static (context, _, given) => new RecoverTool(context, given).DeclareRestored()),
        new("metadata", "on every node, when none has a metadata log: stops it, and formats it beside its records",
            [
                .. Asking, RecoveryPlan.Aside, ClusterId,
                new("voters", "LIST", "Lists all controllers as ID@HOST[:PORT],..., the same on every node. Omit it in a static quorum."),
            ],
            static (context, _, given) => new RecoverTool(context, given).BeginMetadata()));

    private string Name => $"Node {_node.NodeId}";

    private bool IsDynamicVoter => _node is { IsController: true, QuorumVoters.Count: 0 };

    private static void PrintVoters(ToolContext context, bool isJson)
    {
        BrokerConfig node = new Machine(context).Unit.ReadConfig(context);
        if (new NodeDisks(node).FindMetadata() is null) throw new ToolFailure("This node has no metadata. Run this on the one that has.");
        string? voters = null;
        context.Poll(() => (voters = ReadVoters()) is not null, NoticeMsMax);
        if (isJson && voters is not null) voters = $$"""{"voters":{{Json.Quote(voters)}}}""";
        context.Say(voters ?? throw new ToolFailure(
            $"Node {node.NodeId} has not lost its quorum. For a single lost disk, use kafka-broker recover disk."));

        string? ReadVoters() => NodeHealth.Read(node) switch
        {
            null => throw new ToolFailure($"Node {node.NodeId} does not respond at its http.listener. Run kafka-broker nodes start."),
            { IsReady: false, Voters: { Length: > 0 } named } => named,
            _ => null,
        };
    }

    private void ReplaceDisk()
    {
        using BalanceClient client = _membership.Connect();
        string clusterId = RequireOneCluster(client.Cluster.Describe().ClusterId);
        _disks.RequireUnformattedAreEmpty();

        // A start at boot may have formatted the disk, and have joined.
        if (_disks.Unformatted is [_, ..] || !Machine.IsActive)
        {
            bool isUncompared = _disks.VoterDirectoryId is null
                && !new PropertyCheck(_context, _given, _node).Run(client.Cluster, _machine.Unit.PropertiesFile);

            // A node with several disks still serves from the others.
            if (Machine.IsActive && _disks.VoterDirectoryId is not null)
            {
                _plan.Add("wait until the node may stop", () => NodesTool.BeginMaintenance(_context, client, _node.NodeId, _given));
            }

            Stop();
            _plan.Add(
                _disks.Unformatted is [] ? "keep its formatted directories" : $"format {string.Join(", ", _disks.Unformatted)}",
                () =>
                {
                    if (isUncompared) _machine.RequireComparison();
                    _machine.Format(_node, clusterId);
                });
        }

        _plan.Add($"bring the node into service{(IsDynamicVoter ? ", and move its vote to this disk" : "")}", () =>
        {
            Machine.Enable();
            _membership.Start(mayBeEarly: false);
            _membership.EnterService(votes: true);
        });
        _plan.Run();
    }

    private void RegainMajority()
    {
        RequireController();
        RequireNoRecords();
        string? voters = IsDynamicVoter ? Checked(_given.Required("voters")) : null;
        bool hasVotersDisk = voters is null ? _disks.FindMetadata() is not null
            : _disks.VoterDirectoryId is { } directory && voters.Contains($"{directory}", StringComparison.Ordinal);
        if (hasVotersDisk) throw new ToolFailure($"{Name} has the disk of a voter, and must keep its data. Run kafka-broker nodes start.");
        _disks.RequireUnformattedAreEmpty();
        QuorumSurvey survey = _membership.SurveyAfterElection();
        if (survey.Leader is not null) throw new ToolFailure("The quorum has a leader. Use kafka-broker recover disk.");
        if (!survey.HasHadElection) throw new ToolFailure($"No voter with metadata responds. Start it first.{survey.Problems}");
        string clusterId = RequireOneCluster(_given.Value(ClusterId.Name));
        Stop(clusterId, RequireNoRecords);

        // meta.properties goes last, so that an interruption leaves a directory that a repeat accepts.
        _plan.MoveAside(() => NodeDisks.EntriesOf(_node.MetadataDirectory).Except(_disks.Directories)
            .OrderBy(static path => Path.GetFileName(path) == MetaProperties.FileName));
        _plan.Add("start it under the identity of its lost disk. Metadata that only the lost disks had is given up", () =>
        {
            _machine.RequireComparison();
            _machine.Format(_node, clusterId, voters);
            Machine.Enable();
            if (_membership.Start(mayBeEarly: true)) _membership.EnterService(votes: false);
        });
        _plan.Run("Once the quorum has a leader, restart the brokers that do not vote, and run recover disk on the other empty nodes.");

        void RequireNoRecords()
        {
            if (_disks.FindRecords() is { } segment) throw new ToolFailure($"{Name} has records, and must keep its data: {segment}");
        }
    }

    private void AcceptLoss()
    {
        RequireStoppedController();
        if (_membership.Survey().Leader is not null) throw new ToolFailure("The quorum has a leader. Start this node; it repairs itself.");
        if (Directory.Exists(_disks.MetadataLog)) _plan.CopyAside(_disks.MetadataLog);
        Mark(OperatorFiles.AcceptLoss, "gives up the metadata that this node has lost");
        _plan.Run($"{Name} accepts the loss at its next start. After the last chosen voter, {StartAll}");
    }

    private void DeclareRestored()
    {
        RequireStoppedController();
        Mark(OperatorFiles.Restored, "makes each partition wait for all its replicas");
        _plan.Run($"{Name} knows that its metadata is older. After the last controller, {StartAll}");
    }

    private void BeginMetadata()
    {
        RequireNoMetadata();
        QuorumSurvey survey = _membership.Survey();
        if (survey.Leader is { } leader)
        {
            throw new ToolFailure($"The cluster still has metadata: {leader.Host} leads the quorum. Start this node; it fetches the log.");
        }

        if (survey.HasHadElection)
        {
            throw new ToolFailure(
                "A running controller remembers an election, so it may still have metadata. Use kafka-broker recover majority. If no "
                + "node has metadata, stop them all first.");
        }

        if (survey.Problems.Length > 0) _context.Say($"These controllers could not be asked for their metadata:{survey.Problems}");
        if (Array.Find(_disks.Directories, static path => !Directory.Exists(path)) is { } missing)
        {
            throw new ToolFailure($"{missing} does not exist. Mount the disk or fix log.dirs. If it is lost, create the directory.");
        }

        if (_node.QuorumVoters.Count > 0 && _given.Has("voters")) throw _given.Refuse("A static quorum takes no --voters");
        string clusterId = RequireOneCluster(_given.Value(ClusterId.Name));
        string? voters = IsDynamicVoter ? Checked(NewVoters.Complete(_given.Required("voters").Split(','), _node, clusterId)) : null;
        string[] users = [.. BrokerCredential()];
        string[] files = [_disks.MetadataLog, SyncedEndFile.FileName, MetaProperties.FileName];
        Stop(clusterId, RequireNoMetadata);
        _plan.MoveAside(() => files.Select(file => Path.Combine(_node.MetadataDirectory, file)).Where(Path.Exists));
        _plan.Add($"format {_node.MetadataDirectory}. The logs of partitions stay", () => _machine.Format(_node, clusterId, voters, users));
        _plan.Run($"{Name} is formatted and stopped. After the last node, {StartAll}");

        void RequireNoMetadata()
        {
            if (_disks.FindMetadata() is not { } file) return;
            throw new ToolFailure($"{Name} still has metadata: {file}. Move that directory away only if it is of no use.");
        }
    }

    // Brokers that log in to each other by SCRAM need their user in the first metadata.
    private IEnumerable<string> BrokerCredential()
    {
        if (!_node.Resolver.StaticConfigs.TryGetValue("sasl.mechanism.inter.broker.protocol", out string? mechanism)) yield break;
        if (UserCredentials.IsMechanism(mechanism) && NodeIdentity.ForBrokers(_node).TryGetValue("sasl.jaas.config", out string? text)
            && JaasText.ReadModule(text) is var module && module.Option("username") is { } user)
        {
            yield return UserCredentials.ForFormat(user, mechanism, module.Option("password") ?? "");
        }
    }

    /// <param name="clusterId">Saved first, because the files that have it are about to be moved.</param>
    /// <param name="checkAgain">The node may have got data while the question was open.</param>
    private void Stop(string? clusterId = null, Action? checkAgain = null) => _plan.Add($"stop node {_node.NodeId}, if it runs", () =>
    {
        Machine.Stop();
        if (_disks.AreLocked) throw new ToolFailure("A process that is not the unit's uses the log directories. Stop it.");
        checkAgain?.Invoke();
        if (clusterId is not null) _machine.RememberCluster(clusterId);
    });

    private void Mark(string name, string effect)
    {
        string file = Path.Combine(_node.MetadataDirectory, name);
        _plan.Add($"create {file}, which {effect}", () =>
        {
            PrivateFiles.Write(file, "");
            _machine.GiveToNode(file);
        });
    }

    private string Checked(string voters) => InitialControllers.Parse(voters, _node.ControllerListener).TryGet(_node.NodeId, out _)
        ? voters : throw new ToolFailure($"--voters does not name this controller, node {_node.NodeId}.");

    private string RequireOneCluster(string? named)
    {
        string?[] known = [named, _machine.ClusterId, .. _disks.Identities.Select(static meta => meta.ClusterId)];
        return known.OfType<string>().Distinct().ToArray() switch
        {
            [var id] => id,
            [] => throw new ToolFailure("Give --cluster-id. It is in the meta.properties of the other nodes' log directories."),
            var ids => throw new ToolFailure(
                $"The cluster's id, the unit's CLUSTER_ID and the meta.properties of this node differ: {string.Join(", ", ids)}. Fix "
                + "CLUSTER_ID, or move away the log directory that is of another cluster."),
        };
    }

    private void RequireController()
    {
        if (!_node.IsController) throw new ToolFailure($"{Name} is only a broker. This command is for controllers.");
    }

    private void RequireStoppedController()
    {
        RequireController();
        if (_disks.AreLocked) throw new ToolFailure($"{Name} runs. Stop all nodes first, with systemctl stop {ServiceUnit.Name}.");
        if (_disks.VoterDirectoryId is null) throw new ToolFailure($"{_node.MetadataDirectory} is not formatted. Is its disk mounted?");
    }
}
