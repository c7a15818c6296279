using System.Text.Json.Nodes;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;
using KafkaCompatBroker.WebConsole.Access;
using KafkaCompatBroker.WebConsole.Cluster;
using KafkaCompatBroker.WebConsole.Subjects;

namespace KafkaCompatBroker.WebConsole.Api;

/// <summary>One API call that has passed the access checks.</summary>
internal sealed record ConsoleCall(
    IConsoleNode Node, ConsoleSession Session, RegistryLink? Registry, ReplaySteps Replays, Arguments Given, CancellationToken Cancellation)
{
    public ClusterLink Link => Session.Link;

    public RegistryLink DemandRegistry() => Registry ?? throw RefusedCallException.Invalid(
        $"This console has no Schema Registry: set {RegistryConfig.ListenersProperty} or {RegistryConfig.ConsoleUrlProperty}.");

    /// <summary>Encodes or decodes within the broker's limit.</summary>
    public Task<T> WorkAsync<T>(Func<WorkBudget, T> work) => Node.SchemaWork.RunAsync(Session.Principal.Text, work, Cancellation);

    /// <summary>Reads records in the session's turn.</summary>
    public async Task<T> ReadAsync<T>(Func<Task<T>> read)
    {
        await Session.ReadingTurn.EnterAsync(Cancellation).WithoutHostPool();
        try
        {
            return await read().WithoutHostPool();
        }
        finally
        {
            Session.ReadingTurn.Release();
        }
    }

    public Task<ClusterOverview> GetOverviewAsync() => Session.Cache.GetOverviewAsync().WaitAsync(Cancellation);

    /// <summary>A page of rows that are filtered and sorted by all their values, in their order.</summary>
    public JsonObject PageOf(IEnumerable<JsonObject> rows) =>
        new ListPage<JsonObject>(Given, rows, static row => string.Join(' ', row.Select(static cell => cell.Value)))
            .ToJson(static row => row);
}
