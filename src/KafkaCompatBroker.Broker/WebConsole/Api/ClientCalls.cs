using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.Serving;

namespace KafkaCompatBroker.Broker.WebConsole.Api;

/// <summary>Who is connected to this node. Connections that differ only by their port are one row.</summary>
internal static class ClientCalls
{
    public static async Task<JsonObject> ListAsync(ConsoleCall call)
    {
        await call.Link.DemandDescribeAsync().ConfigureAwait(false);
        IEnumerable<JsonObject> rows =
            from connection in call.Node.Network.Connections
            let session = connection.State as ClientSession
            where session is { IsIdentified: true }
            let software = session.HasSoftware ? $"{session.SoftwareName} {session.SoftwareVersion}" : null
            let host = session.Address(connection.RemoteAddress).Text
            group connection by (session.LastClientId, software, session.Principal.Name, host, connection.ListenerName) into same
            select new JsonObject
            {
                ["clientId"] = same.Key.LastClientId,
                ["software"] = same.Key.software,
                ["user"] = same.Key.Name,
                ["host"] = same.Key.host,
                ["listener"] = same.Key.ListenerName,
                ["connections"] = same.Count(),
                ["isThrottled"] = same.Any(static one => one.IsMuted),
            };
        return call.PageOf(rows);
    }
}
