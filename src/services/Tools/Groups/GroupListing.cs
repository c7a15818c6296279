using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Groups;

/// <summary>The groups of a cluster: every broker lists the groups that it coordinates.</summary>
internal static class GroupListing
{
    private const string ConsumerProtocol = "consumer";

    public static List<ListGroupsResponse.ListedGroup> All(
        ClusterClient client, IEnumerable<string>? states = null, IEnumerable<string>? types = null)
    {
        ListGroupsRequest request = new() { StatesFilter = [.. states ?? []], TypesFilter = [.. types ?? []] };
        RequireBroker(client);
        return client.CallAll("listGroups", request, static response => (response.ErrorCode, null))
            .SelectMany(static reply => reply.Response.Groups).DistinctBy(static group => group.GroupId)
            .InHashOrder(static group => group.GroupId);
    }

    /// <summary>
    /// Lists consumer groups: those of the consumer protocol, those of the classic protocol, and those that only have offsets.
    /// </summary>
    public static List<ListGroupsResponse.ListedGroup> OfConsumers(
        ClusterClient client, IEnumerable<string>? states = null, IReadOnlyCollection<string>? types = null) =>
        All(client, states, types is null or { Count: 0 } ? ["classic", "consumer"] : types)
            .FindAll(static group => group.ProtocolType is "" or ConsumerProtocol);

    /// <summary>A type with its first letter in upper case.</summary>
    public static string NameOf(string type) => type.Length == 0 ? "Unknown" : char.ToUpperInvariant(type[0]) + type[1..];

    private static void RequireBroker(ClusterClient client)
    {
        try
        {
            client.Retry("findAllBrokers", client.Any);
        }
        catch (TimeoutException)
        {
            throw new ServerErrorException(ErrorCode.BrokerNotAvailable, "Failed to find brokers to send ListGroups")
            {
                ClassName = "org.apache.kafka.common.KafkaException",
            };
        }
    }
}
