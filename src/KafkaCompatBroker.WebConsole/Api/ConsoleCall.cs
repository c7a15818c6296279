using System.Text.Json.Nodes;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Cluster;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>One call of the page that was let through.</summary>
internal sealed record ConsoleCall(IConsoleNode Node, ConsoleSession Session, Arguments Given, CancellationToken Cancellation)
{
    public ClusterLink Link => Session.Link;

    public Task<ClusterPicture> LookAsync() => Session.Watch.LookAsync().WaitAsync(Cancellation);

    /// <summary>A page of rows that are filtered and sorted by all their values, in their order.</summary>
    public JsonObject PageOf(IEnumerable<JsonObject> rows) =>
        new ListPage<JsonObject>(Given, rows, static row => string.Join(' ', row.Select(static one => one.Value)))
            .ToJson(static row => row);
}
