using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;
using KafkaCompatBroker.Tools.Setup;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>kafka-broker nodes restart and start.</summary>
internal static class NodeRestart
{
    public static readonly Option Unavoidable =
        new("accept-unavoidable", null, "Stops the node even if a topic or the quorum becomes unavailable, as in a single-node cluster.");

    public static GroupCommand RestartCommand { get; } = new(
        "restart", "on a node: checks its properties, waits until it may stop, and returns when it is in service",
        [
            BalanceClient.Timeout, RecoveryPlan.Yes,
            new("dry-run", null, "Only checks that the node could start, and shows the upgrade steps that apply."),
            Unavoidable, new("set", "NAME=VALUE", "Changes this line of the node's file, once the new file has passed the checks."),
            new("switch-to", "FOLDER", "For an archive: makes the unit's folder, such as /opt/kafka, a link to this release."),
            new("before-downgrade", null, "For a package: only checks. Exits with 1 if a step is needed before the downgrade."),
        ],
        static (context, _, given) =>
        {
            if (given.Has("before-downgrade")) CheckDowngrade(context, given);
            else Restart(context, given);
        });

    public static GroupCommand StartCommand { get; } = new(
        "start", "on a node: starts it, but does not wait for voters that are down, so that a loop can start all",
        [BalanceClient.Timeout, PropertyCheck.Accept],
        static (context, _, given) => Start(context, given));

    private static void Restart(ToolContext context, GivenOptions given)
    {
        Machine machine = new(context);
        ReleaseSwitch? change = given.Value("switch-to") is { } folder ? new(machine.Unit, folder) : null;
        PropertyEdit? edit = given.Has("set") ? new(context, machine, PropertyAssignments.Parse(given.Values("set"))) : null;
        (BrokerConfig node, string? refusal) = edit?.Check(change?.Program) ?? machine.CheckStart(change?.Program);
        change?.Check(node);
        if (Array.Find(new NodeDisks(node).Identities, disk => disk.NodeId != node.NodeId) is { } foreign)
        {
            throw new ToolFailure($"node.id is {node.NodeId}, but the data is that of node {foreign.NodeId}. A node cannot change its id.");
        }

        if (Machine.IsActive && new NodeDisks(node).Unformatted.Contains(node.MetadataDirectory))
        {
            throw new ToolFailure(
                $"The node runs, but its metadata directory {node.MetadataDirectory} is not formatted, so it would start again without its "
                + "metadata and its vote. Check log.dirs and metadata.log.dir. If its disk is lost, use kafka-broker recover disk.");
        }

        if (refusal is not null) throw new ToolFailure(refusal);
        string next = machine.ReadVersion(change?.Program);
        ReleaseGap.Check(context, node, next);
        Membership membership = new(context, given, machine, node);
        NodeAuthorization authorization = new(context, node, membership);
        authorization.RequireNodesAllowed();
        AuthorityChange.WarnIfUnfinished(context, machine, node);
        bool hasSteps = HasSteps(context, node, next, change is null ? null : machine.TryReadVersion());
        if (given.Has("dry-run"))
        {
            context.Say($"Node {node.NodeId} can start with these properties.{(hasSteps ? " A restart will ask about these steps." : "")}");
            return;
        }

        if (hasSteps) Confirm(context, given, $"Restart node {node.NodeId} all the same?", "Take the steps above, or give --yes.");
        if (edit is { IsRisky: true }) Confirm(context, given, "Change it all the same?", "In a script, give --yes.");
        if (Machine.IsActive && authorization.IsRunningLockedOut)
        {
            // Its followers cannot catch up, so a maintenance would wait for ever.
            context.Say($"Node {node.NodeId} runs with properties that lock the nodes out, so it restarts without a handover.");
        }
        else if (Machine.IsActive)
        {
            using BalanceClient client = membership.Connect(
                $"If this node runs with bad properties that you have corrected, run systemctl stop {ServiceUnit.Name}, and repeat this.");
            NodesTool.BeginMaintenance(context, client, node.NodeId, given);
        }

        edit?.Apply();
        Machine.Stop();
        AuthorityChange.Finish(machine);
        change?.Apply(context);
        membership.Start(mayBeEarly: false);
        membership.EnterService(votes: false);
        string version = machine.ReadVersion();
        using ServerConnection running = membership.Open();
        if (Membership.FindOtherRelease(running, version) is { } other)
        {
            throw new ToolFailure($"Node {node.NodeId} runs {other}, but {machine.Unit.Program} is {version}. Is that its unit?");
        }

        context.Say($"Node {node.NodeId} runs {version}.");
        foreach (DirectoryState failed in new DataDirectories(node, node.Given).Offline)
        {
            context.Say($"Its replicas in {failed.Path} are offline. Mount an empty disk there, and run kafka-broker recover disk.");
        }
    }

    private static void Confirm(ToolContext context, GivenOptions given, string question, string advice)
    {
        if (!given.Has(RecoveryPlan.Yes.Name) && !context.Agrees(question)) throw new ToolFailure($"Nothing was changed. {advice}");
    }

    // Once the previous package is installed, its program restarts the node, and knows nothing of this release.
    private static void CheckDowngrade(ToolContext context, GivenOptions given)
    {
        given.Exclude("before-downgrade", "switch-to", "set");
        BrokerConfig node = new Machine(context).Unit.ReadConfig(context);
        context.Say(HasSteps(context, node, $"{UpgradeSteps.Previous}", installed: null)
            ? throw new ToolFailure("Take these steps before you install the previous release.")
            : $"No step was found that node {node.NodeId} needs before it runs {UpgradeSteps.Previous}.");
    }

    private static bool HasSteps(ToolContext context, BrokerConfig node, string version, string? installed)
    {
        UpgradeAdvice advice = UpgradeCheck.Find(context, node, version, installed);
        UpgradeCheck.Print(context.Out, advice);
        context.Out.Flush();
        return advice.Steps is not [];
    }

    // It does not wait for the node's partitions: after a full stop they may wait for nodes that come later in the loop.
    private static void Start(ToolContext context, GivenOptions given)
    {
        Machine machine = new(context);
        (BrokerConfig node, string? refusal) = machine.CheckStart();
        if (refusal is not null) throw new ToolFailure(refusal);
        Machine.Enable();
        if (new Membership(context, given, machine, node).Start(mayBeEarly: true)) context.Say($"Node {node.NodeId} has started.");
    }
}
