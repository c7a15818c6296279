namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>A source with the topic orders, and a destination. Both have an authorizer and a registry.</summary>
public abstract class MirroredClusters : IAsyncLifetime
{
    private protected ScratchDirectory Files { get; } = new();

    private protected (int Old, int New) RegistryPorts { get; } = (Ports.Next(), Ports.Next());

    private protected CopiedCluster Old { get; set; } = null!;

    private protected CopiedCluster New { get; set; } = null!;

    public async Task InitializeAsync()
    {
        Old = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, .. Registry(RegistryPorts.Old)]);
        New = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, .. Registry(RegistryPorts.New)]);
        await Old.Node.CreateTopicAsync("orders");

        static string[] Registry(int port) =>
            [$"schema.registry.listeners=http://127.0.0.1:{port}", "schema.registry.login.required=false"];
    }

    public async Task DisposeAsync()
    {
        await Old.DisposeAsync();
        await New.DisposeAsync();
        Files.Dispose();
    }

    private protected async Task MirrorUntilAsync(string line, string text)
    {
        await using ToolRun mirror = new(New.Line($"mirror run {Source()}"));
        await New.UntilShownAsync(line, text);
    }

    private protected string Source(string more = "") =>
        $"--source {Files.Write("old.properties", $"bootstrap.servers={Old.Servers}\n{more}")}";
}
