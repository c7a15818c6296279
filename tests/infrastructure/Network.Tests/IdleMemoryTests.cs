namespace KafkaCompatBroker.Network.Tests;

[Collection(MemoryCollection.Name)]
public class IdleMemoryTests
{
    protected virtual int BytesPerConnectionMax => 4096;

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_thousand_idle_connections_cost_little_managed_memory()
    {
        const int Count = 1000;
        const int Rounds = 4;
        await using var server = new TestServer(TestServer.Echo, new NetworkOptions { ListenBacklog = Count });
        var clients = new List<RawClient>(Rounds * Count);
        var usedBytes = new List<long>();
        try
        {
            for (int round = 1; round <= Rounds; round++)
            {
                for (int i = 0; i < Count; i++)
                {
                    RawClient client = server.Connect();
                    clients.Add(client);
                    client.SendFrame(1);
                    client.ReadFrame();
                }

                await UntilAsync(() => server.Network.ConnectionCount == round * Count, "all are connected");
                usedBytes.Add(GC.GetTotalMemory(forceFullCollection: true));
            }

            // The median: what earlier tests left in pools is freed in one round or another.
            long[] perPair = [.. usedBytes.Zip(usedBytes.Skip(1), (before, after) => (after - before) / Count).Order()];
            // Client socket (about 0.5 KiB) included: there is no room for a parked buffer.
            Assert.InRange(perPair[1], long.MinValue, BytesPerConnectionMax);
        }
        finally
        {
            foreach (RawClient client in clients) client.Dispose();
        }
    }
}

/// <summary>Tests that measure the process's memory run when no other test does.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class MemoryCollection
{
    public const string Name = "measures memory";
}
