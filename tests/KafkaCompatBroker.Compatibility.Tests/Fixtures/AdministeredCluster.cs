namespace KafkaCompatBroker.Compatibility.Tests.Fixtures;

/// <summary>Three nodes and the tools of Apache Kafka in one JVM, for all tests that leave the quorum as it is.</summary>
public sealed class AdministeredCluster : IAsyncLifetime
{
    internal NodeCluster Nodes { get; private set; } = null!;

    internal ToolSession Tools { get; private set; } = null!;

    public async Task InitializeAsync()
    {
        if (Requirements.NoJavaCompiler is not null) return;
        // No node fails here: a node that stalls on a busy machine must not cause an election.
        Nodes = await NodeCluster.StartAsync([.. Enumerable.Range(1, 3).Select(static id => NodeCluster.Ours() with
        {
            HasDynamicQuorum = true,
            Properties = ["controller.quorum.fetch.timeout.ms=20000", $"broker.rack=rack-{id % 2}"],
        })]);
        Tools = ToolSession.Start(Nodes);
    }

    public async Task DisposeAsync()
    {
        if (Tools is not null) await Tools.DisposeAsync();
        if (Nodes is not null) await Nodes.DisposeAsync();
    }
}

[CollectionDefinition(Name)]
public sealed class AdministeredCollection : ICollectionFixture<AdministeredCluster>
{
    public const string Name = "three administered nodes";
}
