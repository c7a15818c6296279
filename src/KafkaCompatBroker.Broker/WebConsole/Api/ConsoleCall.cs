using System.Text.Json.Nodes;
using KafkaCompatBroker.Broker.WebConsole.Access;
using KafkaCompatBroker.Broker.WebConsole.Cluster;

namespace KafkaCompatBroker.Broker.WebConsole.Api;

/// <summary>One call of the page that was let through.</summary>
internal sealed record ConsoleCall(ConsoleNode Node, ConsoleSession Session, Arguments Given)
{
    public ClusterLink Link => Session.Link;

    public Task<ClusterPicture> LookAsync() => Session.Watch.LookAsync();

    /// <summary>A page of rows that are filtered and sorted by all their values, in their order.</summary>
    public JsonObject PageOf(IEnumerable<JsonObject> rows) =>
        new ListPage<JsonObject>(Given, rows, static row => string.Join(' ', row.Select(static one => one.Value)))
            .ToJson(static row => row);
}
