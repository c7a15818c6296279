using KafkaCompatBroker.Broker.Serving;
using KafkaCompatBroker.Protocol.Messages;
using Microsoft.Extensions.Time.Testing;
using static KafkaCompatBroker.Protocol.Messages.DescribeClientsResponse;

namespace KafkaCompatBroker.Broker.Tests.Serving;

/// <summary>The rows in which one broker keeps the totals of its clients.</summary>
public sealed class ClientTrafficTests
{
    // ApiVersions v0 has a length, a header of ten bytes and the client id.
    private const int RequestBytes = 14;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Each_request_counts_once_and_the_row_of_a_closed_connection_stays_for_a_minute()
    {
        ClientTraffic traffic = new(_time, long.MaxValue);
        await using TestBroker broker = await TestBroker.StartAsync();
        await using DispatcherFixture server = new(broker.Server.Handlers, traffic: traffic);
        using TestClient silent = await TestClient.ConnectAsync(server.Port), staying = await CallAsync(server, "a");
        using (TestClient leaving = await CallAsync(server, "a"))
        {
            await UntilAsync(() => traffic.Describe().Clients is [{ Connections: 2, Requests: 2 }]);
            await leaving.CallAsync(new ApiVersionsRequest(), 0);
        }

        await UntilAsync(() => traffic.Describe().Clients is [{ Connections: 1, Requests: 3, BytesIn: 3 * (RequestBytes + 1) }]);
        staying.Dispose();
        await UntilAsync(() => traffic.Describe().Clients is [{ Connections: 0 }]);
        _time.Advance(TimeSpan.FromSeconds(59));
        ClientData old = Assert.Single(traffic.Describe().Clients);
        Assert.Equal(("a", "ANONYMOUS", "127.0.0.1", 3L), (old.ClientId, old.User, old.Host, old.Requests));

        _time.Advance(TimeSpan.FromSeconds(11));
        Assert.Empty(traffic.Describe().Clients);
        using TestClient returned = await CallAsync(server, "a");
        ClientData fresh = Assert.Single(traffic.Describe().Clients);
        Assert.NotEqual(old.RowId, fresh.RowId);
        Assert.Equal(RequestBytes + 1, fresh.BytesIn);
    }

    [Fact]
    public async Task Beyond_the_memory_short_lived_clients_share_a_row_and_leave_room_for_a_connected_one()
    {
        ClientTraffic traffic = new(_time, bytesMax: 4_000);
        await using TestBroker broker = await TestBroker.StartAsync();
        await using DispatcherFixture server = new(broker.Server.Handlers, traffic: traffic);
        for (int number = 10; number < 60; number++) (await CallAsync(server, $"{number}")).Dispose();
        await UntilAsync(() => !server.Connections.Any());
        using TestClient connected = await CallAsync(server, "up");

        ClientData[] rows = traffic.Describe().Clients;

        Assert.InRange(rows.Length, 3, 14);
        Assert.Equal(51 * (RequestBytes + 2), rows.Sum(static row => row.BytesIn));
        Assert.Single(rows, static row => row.User is null);
        Assert.Single(rows, static row => row.ClientId == "up");
    }

    [Fact]
    public async Task A_very_long_client_id_is_shortened_even_inside_a_character()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using TestClient client = await broker.ConnectAsync();
        client.ClientId = "a" + string.Concat(Enumerable.Repeat("\U0001F600", 8_000));

        DescribeClientsResponse response = await client.CallAsync(new DescribeClientsRequest(), 0);

        Assert.Single(response.Clients, static row => row.ClientId is ['a', ..] and { Length: 256 });
    }

    private static async Task<TestClient> CallAsync(DispatcherFixture server, string clientId)
    {
        TestClient client = await TestClient.ConnectAsync(server.Port);
        client.ClientId = clientId;
        await client.CallAsync(new ApiVersionsRequest(), 0);
        return client;
    }
}
