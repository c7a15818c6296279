using KafkaCompatBroker.Client;
using KafkaCompatBroker.Client.Admin;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>A listener at which nodes reach a node.</summary>
internal sealed record NodeEndpoint(string Address, bool IsController);

/// <summary>Finds out what running nodes trust and present, by connecting to them as this node with other files.</summary>
internal sealed class NodeHandshakes(ToolContext context, BrokerConfig node)
{
    private const int TimeoutMs = 10_000;

    /// <summary>The listeners of this node.</summary>
    public NodeEndpoint[] Own =>
    [
        .. from isController in (bool[])[true, false]
           where isController ? node.IsController : node.IsBroker
           select new NodeEndpoint(NodeIdentity.AddressOf(NodeIdentity.ListenerOf(node, isController)), isController),
    ];

    /// <summary>Those of the controllers in its properties.</summary>
    public NodeEndpoint[] Controllers =>
        [.. NodeIdentity.Controllers(node).Select(static address => new NodeEndpoint(address, IsController: true))];

    /// <summary>Those of the brokers that are not fenced.</summary>
    public IEnumerable<NodeEndpoint> BrokersIn(DescribeFindingsResponse response) => response.Endpoints
        .Where(each => each.Listener == node.InterBrokerListener)
        .Select(static each => new NodeEndpoint(NodeIdentity.Join(each.Host, each.Port), IsController: false));

    /// <summary>Those of all voters and running brokers. The properties may lack a voter, or name one that has been removed.</summary>
    public NodeEndpoint[] FindAll()
    {
        try
        {
            using ClusterClient client = new(QuorumSurvey.SettingsOf(context, node) with { ApiTimeoutMs = TimeoutMs });
            var voters = client.Call("describeQuorum", PartitionRequests.DescribeQuorum(), ResponseErrors.First).Nodes;
            return
            [
                .. voters.SelectMany(static voter => voter.Listeners).Where(each => each.Name == node.ControllerListener)
                    .Select(static each => new NodeEndpoint(NodeIdentity.Join(each.Host, each.Port), IsController: true)),
                .. BrokersIn(client.Any().Call(new DescribeFindingsRequest())),
            ];
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            context.Say($"The cluster does not name its nodes, so only the controllers of the properties are asked: {cause.Message}");
            return Controllers;
        }
    }

    /// <summary>Whether this node authenticates there with this key. Otherwise a connection says nothing about a key.</summary>
    public bool UsesKey(NodeEndpoint endpoint, string file) => PropertiesFor(endpoint) is var properties && properties.ContainsValue(file)
        && properties["security.protocol"] == "SSL" && properties.GetValueOrDefault("ssl.client.auth") == "required";

    /// <summary>Connects with the node's properties, if wanted with one file in place of another.</summary>
    /// <returns>Why it has failed, or null.</returns>
    public string? TryConnect(NodeEndpoint endpoint, string? file = null, string? replacement = null)
    {
        var properties =
            PropertiesFor(endpoint).ToDictionary(static each => each.Key, each => each.Value == file ? replacement! : each.Value);
        ClientSettings settings = ClientProperties.Settings(context, endpoint.Address, properties);
        try
        {
            ServerConnection.Open(settings.Servers[0], settings, TimeoutMs).Dispose();
            return null;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return cause.Message;
        }
    }

    /// <summary>The fingerprints of the CAs that a node trusts at any listener; null if it is down or does not tell.</summary>
    public string[]? ReadTrusted(NodeEndpoint endpoint) =>
        Describe(endpoint) is { Settings: not [] } told ? [.. told.Trust.SelectMany(static listener => listener.Trusted)] : null;

    /// <summary>Null if the node cannot be reached, or runs Apache Kafka.</summary>
    public DescribeFindingsResponse? Describe(NodeEndpoint endpoint, int timeoutMs = TimeoutMs)
    {
        try
        {
            ClientSettings settings = ClientProperties.Settings(context, endpoint.Address, PropertiesFor(endpoint));
            using ServerConnection server = ServerConnection.Open(settings.Servers[0], settings, timeoutMs);
            return server.Serves(ApiKey.DescribeFindings) ? server.Call(new DescribeFindingsRequest()) : null;
        }
        catch (Exception cause) when (ToolFailure.Covers(cause))
        {
            return null;
        }
    }

    private Dictionary<string, string> PropertiesFor(NodeEndpoint endpoint) =>
        endpoint.IsController ? NodeIdentity.ForControllers(node) : NodeIdentity.ForBrokers(node);
}
