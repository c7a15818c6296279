using System.Net;
using System.Net.Sockets;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>What the controllers in a node's properties say at one moment. It needs neither a leader nor the node itself.</summary>
internal sealed class QuorumSurvey
{
    private const int FirstTimeoutMs = 5_000;

    private readonly List<(DnsEndPoint Server, Exception Cause)> _failures = [];
    private readonly int _count;

    public QuorumSurvey(ClientSettings controllers)
    {
        _count = controllers.Servers.Count;
        foreach (DnsEndPoint server in controllers.Servers.TakeWhile(_ => Leader is null))
        {
            ClientSettings settings = controllers with { Servers = [server] };
            Exception? failure = Ask(settings with { RequestTimeoutMs = FirstTimeoutMs, ApiTimeoutMs = FirstTimeoutMs });
            if (failure is not null && !IsDown(failure)) failure = Ask(settings);
            if (failure is not null) _failures.Add((server, failure));
        }
    }

    /// <summary>The controller that has itself said that it leads.</summary>
    public DnsEndPoint? Leader { get; private set; }

    /// <summary>Whether any controller has ever seen an election. None has before a majority of a new cluster runs.</summary>
    public bool HasHadElection { get; private set; }

    public bool IsAnyDown => _failures.Exists(static failure => IsDown(failure.Cause));

    public bool IsMajorityUp => 2 * _failures.Count(static failure => IsDown(failure.Cause)) < _count;

    /// <summary>Why controllers could not be asked, a line each.</summary>
    public string Problems => string.Concat(_failures.Select(static failure => $"\n  {failure.Cause.Message}"));

    /// <summary>The same while nodes start one after the other, when a closed port is no problem.</summary>
    public string Awaited => string.Concat(_failures.Select(static failure =>
        failure.Cause.InnerException is SocketException { SocketErrorCode: SocketError.ConnectionRefused }
            ? $"\n  {NodeIdentity.Join(failure.Server.Host, failure.Server.Port)} does not run yet." : $"\n  {failure.Cause.Message}"));

    public static ClientSettings SettingsOf(ToolContext context, BrokerConfig node)
    {
        string servers = string.Join(',', NodeIdentity.Controllers(node));

        // Connections fail as a matter of course while nodes stop and start.
        return ClientProperties.Settings(context, servers, NodeIdentity.ForControllers(node), true) with { Unreachable = null };
    }

    // A controller that has accepted the connection is only slow.
    private static bool IsDown(Exception failure) =>
        failure.InnerException is SocketException { SocketErrorCode: not (SocketError.ConnectionReset or SocketError.Shutdown) };

    /// <returns>Why the server of these settings has not responded, or null.</returns>
    private Exception? Ask(ClientSettings settings)
    {
        // No controller leads epoch 0, so each refuses this fetch and names its own epoch.
        FetchRequest probe = new()
        {
            Topics = [new() { Topic = TopicName.ClusterMetadata, TopicId = Uuid.One, Partitions = [new() { CurrentLeaderEpoch = 0 }] }],
        };
        try
        {
            using ServerConnection connection = ServerConnection.Open(settings.Servers[0], settings);
            FetchResponse response = connection.Call(probe);
            if (response.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
            {
                throw new ToolFailure(
                    $"The controller at {connection.Address.Host} does not authorize this node. Check super.users in the properties of "
                    + "both. If those of that controller are wrong, correct them and run kafka-broker nodes restart there first.");
            }

            if (response.Responses is [{ Partitions: [{ CurrentLeader.LeaderEpoch: <= 0 }] }]) return null;
            HasHadElection = true;
        }
        catch (Exception cause) when (cause is IOException or TimeoutException)
        {
            return cause;
        }

        using ClusterClient client = new(settings);
        client.Attempt(() =>
        {
            ServerConnection named = client.Any();
            bool leads = named.Call(PartitionRequests.DescribeQuorum()).Topics is [{ Partitions: [{ ErrorCode: ErrorCode.None }] }];
            if (leads) Leader = named.Address;
        });
        return null;
    }
}
