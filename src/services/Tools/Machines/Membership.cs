using System.Diagnostics;
using KafkaCompatBroker.Balancing.Commands;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Tools.Balance;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>
/// Brings this machine's node into its cluster. It talks to the controllers, which every node can reach, whatever its roles are and
/// whether or not it runs.
/// </summary>
internal sealed class Membership(ToolContext context, GivenOptions given, Machine machine, BrokerConfig node)
{
    private const int ElectionMsMax = 15_000;
    private const int ReportMs = 20_000;
    private const string Journal = $"journalctl -u {ServiceUnit.Name} shows its log";
    private const string Waiver = "kafka-broker nodes start --accept-differences joins all the same.";

    private readonly ClientSettings _controllers = QuorumSurvey.SettingsOf(context, node);
    private readonly long _timeoutMs = (given.Int(BalanceClient.Timeout.Name) ?? int.MaxValue) * 1000L;

    // Why the broker does not register, and since when.
    private (ComparisonProblem? Problem, long SinceMs) _uncompared;

    // When the quorum last had a leader, since the wait for this node began.
    private long _ledAtMs;

    public QuorumSurvey Survey() => new(_controllers);

    /// <summary>Waits for the end of an election, if there may be one.</summary>
    public QuorumSurvey SurveyAfterElection(int waitMs = ElectionMsMax)
    {
        QuorumSurvey? survey = null;
        context.Poll(() => (survey = Survey()) is not { Leader: null, HasHadElection: true, IsMajorityUp: true }, waitMs);
        return survey!;
    }

    /// <exception cref="ToolFailure">The quorum has no leader.</exception>
    public BalanceClient Connect(string? advice = null)
    {
        QuorumSurvey survey = SurveyAfterElection(_controllers.ApiTimeoutMs);
        return survey.Leader is { } leader ? new(context, given, _controllers with { Servers = [leader, .. _controllers.Servers] })
            : throw new ToolFailure(
                "No active controller was found. Start the other voters with kafka-broker nodes start. If most of their disks are lost, "
                + "see kafka-broker recover. If this node's properties lack today's controllers, take those of a running node."
                + survey.Problems + (advice is null || survey.HasHadElection ? "" : $"\n{advice}"));
    }

    /// <summary>Starts the unit, and waits until the node serves.</summary>
    /// <param name="mayBeEarly">Does not wait for voters that are down, so that a loop can go on to start them.</param>
    /// <returns>Whether it serves.</returns>
    public bool Start(bool mayBeEarly)
    {
        if (given.Has(PropertyCheck.Accept.Name)) machine.AcceptProperties(node);
        using Process start = Machine.BeginStart();
        long beganMs = context.NowMs;
        DateTimeOffset began = DateTimeOffset.FromUnixTimeMilliseconds(context.WallClockMs);
        long reportMs = ReportMs;
        try
        {
            if (!context.Poll(IsWaitOver, _timeoutMs))
            {
                throw new ToolFailure($"Stopped waiting. Node {node.NodeId} continues to start; {Journal}.");
            }

            if (!start.HasExited)
            {
                context.Say(_uncompared.Problem is not { } problem
                    ? $"Node {node.NodeId} runs, and waits for the other voters.{Survey().Awaited}"
                    : $"{problem.Text}\nThe node runs and waits. Afterwards, recover disk gives a new disk its vote. {Waiver}");
                return false;
            }

            return start.ExitCode == 0 ? true
                : throw new ToolFailure($"Node {node.NodeId} has not started; {Journal}. Fix that, and run kafka-broker nodes restart.");
        }
        finally
        {
            start.Kill();
        }

        bool IsWaitOver()
        {
            long waitedMs = context.NowMs - beganMs;
            if (start.HasExited || WaitsForBrokers(began, mayBeEarly) || (mayBeEarly && WaitsForVoters(waitedMs))) return true;
            if (waitedMs < reportMs) return false;
            context.Say($"Node {node.NodeId} does not serve yet; {Journal}. {_uncompared.Problem?.Text ?? NodeHealth.Read(node)?.Text}");
            reportMs *= 2;
            return false;
        }
    }

    /// <summary>Returns when the node has all its replicas and leads again.</summary>
    /// <param name="votes">Whether a controller is to vote with the disk that it has now.</param>
    public void EnterService(bool votes)
    {
        using BalanceClient client = Connect();
        DescribeBalanceResponse status = client.Describe();
        var intent = (NodeIntent?)Array.Find(status.Nodes, each => each.BrokerId == node.NodeId)?.Intent;
        if (intent is NodeIntent.Drain or NodeIntent.Decommission)
        {
            context.Say($"Node {node.NodeId} stays drained until kafka-broker nodes resume {node.NodeId}.");
            return;
        }

        if (votes && node.IsController && status.IsQuorumDynamic) TakeVote(client);
        NodesTool.Resume(context, client, node.NodeId);
    }

    /// <summary>The first brokers all register after the first election, and the user's next command may need each of them.</summary>
    public void AwaitOtherVoters()
    {
        using BalanceClient client = Connect();
        context.Poll(() => client.Describe().Nodes.All(static each => each is { IsBroker: true, IsFenced: false }), ElectionMsMax);
    }

    /// <summary>A connection to the node itself.</summary>
    public ServerConnection Open()
    {
        string address = NodeIdentity.AddressOf(NodeIdentity.ListenerOf(node, node.IsController));
        ClientSettings settings =
            node.IsController ? _controllers : ClientProperties.Settings(context, address, NodeIdentity.ForBrokers(node));
        return ServerConnection.Open(ClientProperties.Address(address), settings);
    }

    /// <summary>The release of a server, unless it is that of a --version text or the server cannot tell.</summary>
    public static string? FindOtherRelease(ServerConnection server, string version) =>
        server.Serves(ApiKey.DescribeFindings) && server.Call(new DescribeFindingsRequest()).Nodes is [{ Release: var release }, ..]
            && !version.Contains(release, StringComparison.Ordinal) ? release : null;

    // A leader that the node has not yet fetched from takes the lost disk for the node, and reports success.
    private void TakeVote(BalanceClient client)
    {
        var directory = new NodeDisks(node).VoterDirectoryId;
        while (!client.Cluster.Call("describeQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First)
            .Topics[0].Partitions[0].CurrentVoters.Any(voter => voter.ReplicaDirectoryId == directory))
        {
            client.Alter(BalanceOperation.AddVoter, new() { BrokerId = node.NodeId });
            client.Pause($"Node {node.NodeId} may not vote yet.");
        }

        context.Say($"Node {node.NodeId} is a voter.");
    }

    /// <exception cref="ToolFailure">The broker will not join without the user.</exception>
    private bool WaitsForBrokers(DateTimeOffset began, bool mayBeEarly)
    {
        ComparisonProblem? problem = machine.AcceptedBy(node).ReadProblem(began);
        if (problem != _uncompared.Problem) _uncompared = (problem, context.NowMs);
        if (problem is not var (verdict, reason)) return false;
        if (verdict == ComparisonVerdict.Alone)
        {
            string file = machine.Unit.PropertiesFile;
            throw new ToolFailure($"{reason}\nMake any change in {file}, and run kafka-broker nodes start --{PropertyCheck.Accept.Name}.");
        }

        // After an election, it takes a session timeout until the controller knows which brokers run.
        bool isLasting = context.NowMs - _uncompared.SinceMs >= ElectionMsMax;
        if (!isLasting && verdict != ComparisonVerdict.Differ) return false;
        if (mayBeEarly && verdict == ComparisonVerdict.NoBroker) return true;
        throw new ToolFailure(
            $"{reason}\nThe node runs, but its broker has not joined. Give its properties and the unit's variables the values of the other "
            + $"brokers, and run kafka-broker nodes restart. {Waiver}");
    }

    // In a new cluster and after some losses a majority is not enough, and the quorum waits for every voter.
    private bool WaitsForVoters(long waitedMs)
    {
        if (!Runs(waitedMs)) return false;
        QuorumSurvey survey = Survey();
        if (survey.Leader is not null) _ledAtMs = waitedMs;
        return survey is { Leader: null, IsAnyDown: true }
            && (!survey.IsMajorityUp || waitedMs - _ledAtMs >= ElectionMsMax || (!survey.HasHadElection && new NodeDisks(node).IsFounding));
    }

    private bool Runs(long waitedMs)
    {
        // A broker opens its listeners only after it has registered, and may have no HTTP listener.
        if (!node.IsController) return node.Observation.Port is null ? waitedMs >= ElectionMsMax : NodeHealth.Read(node) is not null;
        try
        {
            Open().Dispose();
            return true;
        }
        catch (Exception cause) when (cause is IOException or TimeoutException)
        {
            return false;
        }
    }
}
