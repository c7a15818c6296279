using System.Globalization;
using System.Net;
using KafkaCompatBroker.Broker.Image;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Metadata.Configs.Definitions;
using KafkaCompatBroker.Metadata.Image;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.Protocol.Messages.IncrementalAlterConfigsRequest;

namespace KafkaCompatBroker.Broker.Handlers.Configs;

/// <summary>
/// Validates a security change for another node, which alone has the files and listeners to check it against. A controller is asked over
/// its controller listener. A change for any other broker is rejected, because this node may have no credentials for its listeners.
/// </summary>
internal static class RemoteSecurityCheck
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(10);

    public static async Task<string?> FindProblemAsync(ClusterView cluster, AlterConfigsResource resource, Func<NodeSecurity> security)
    {
        AlterableConfig[] changes = [.. resource.Configs.Where(static change => StaticSecurity.IsValidatedByItsNode(change.Name))];
        if (changes.Length == 0 || !int.TryParse(resource.ResourceName, CultureInfo.InvariantCulture, out int id)) return null;
        MetadataImage image = cluster.Image;
        string refusal = $"{string.Join(", ", changes.Select(static change => change.Name).Distinct())} must be validated by node {id}";

        // Deleting is how an operator recovers a node that is down because of a dynamic property.
        bool mayRecover = !image.IsAlive(id) && Array.TrueForAll(changes, static change => change.Operation() == ConfigOperation.Delete);
        string listener = cluster.BrokerValues().Get(ControllerDefinitions.ControllerListenerNames)[0];
        if (image.Controllers.GetValueOrDefault(id)?.Endpoints
            .FirstOrDefault(endpoint => endpoint.Listener.Equals(listener, StringComparison.OrdinalIgnoreCase)) is not { } target)
        {
            return mayRecover || !image.Brokers.ContainsKey(id)
                ? null : $"{refusal}: send the change to that broker, with --bootstrap-server.";
        }

        try
        {
            using NodeConnection connection = new(new DnsEndPoint(target.Host, target.Port), $"node-{cluster.NodeId}-configs", security());
            var response = await connection.CallAsync(
                new IncrementalAlterConfigsRequest { Resources = [resource], ValidateOnly = true }, Timeout).WithoutHostPool();

            // A standby controller validates its own properties first, and only then responds with NOT_CONTROLLER.
            return response.Responses.FirstOrDefault(static result => result.ErrorCode is not (ErrorCode.None or ErrorCode.NotController))
                is { } failed ? $"Node {id} rejects the change: {failed.ErrorMessage ?? failed.ErrorCode.Text()}" : null;
        }
        catch (Exception cause) when (cause is IOException or TimeoutException or WireFormatException)
        {
            return mayRecover ? null : $"{refusal}, which cannot be reached: {cause.Message}";
        }
    }
}
