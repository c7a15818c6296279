using System.Text;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.RegistryClient.Tests;

public sealed class ClientTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    [Fact]
    public async Task A_schema_is_fetched_once_with_its_references_from_the_address_that_responds()
    {
        using StandInRegistry registry = new();
        string urls = $"http://127.0.0.1:{Ports.Next()}, {registry.Url.Replace("//", "//ann:p%40ss@")}/";
        using HttpRegistryTransport transport = new(urls, null, null, Timeout);
        SchemaRegistryClient client = new(transport, TimeProvider.System);
        await client.RegisterAsync("a/b", new(SchemaTypes.Avro, """{"type":"fixed","name":"F","size":1}""", []), normalize: false);
        int id = await client.RegisterAsync("c", new(SchemaTypes.Avro, """["F"]""", [new("F", "a/b", 1)]), normalize: false);

        Assert.Equal("""{"F":"A"}""", (await client.GetSchemaAsync(id)).Decode(new byte[] { 0, 65 }, JsonStyle.Standard));
        Assert.Same(await client.GetSchemaAsync(id), await client.GetSchemaAsync(id));
        Assert.Equal(
            ["GET /schemas/ids/2", "GET /subjects/a%2Fb/versions/1?deleted=true"],
            registry.Requests.Skip(2).Select(request => request.Line));
        Assert.All(registry.Requests, static request => Assert.Equal("Basic YW5uOnBAc3M=", request.Authorization));
        Assert.All(registry.Requests, static request => Assert.Matches(@"^KafkaCompatBroker/\d+\.\d+\.\d+$", request.Agent));
    }

    [Fact]
    public async Task A_failure_is_remembered_for_a_few_seconds()
    {
        (CannedTransport transport, FakeTimeProvider clock) = (new(404, """{"error_code":40403,"message":"No"}"""u8.ToArray()), new());
        SchemaRegistryClient client = new(transport, clock);
        foreach (long seconds in (long[])[0, 1, 60])
        {
            clock.SetUtcNow(clock.Start.AddSeconds(seconds));
            Assert.Equal(40403, (await Assert.ThrowsAsync<RegistryRequestException>(() => client.GetSchemaAsync(1).AsTask())).ErrorCode);
        }

        Assert.Equal(2, transport.Requests);
    }

    [Theory]
    [InlineData(1001, 0)]
    [InlineData(9, 1_000_000)]
    public async Task The_cache_is_bounded_in_number_and_size(int schemas, int padding)
    {
        CannedTransport transport = new(200, Encoding.UTF8.GetBytes($$"""{"schema":"[]{{new string(' ', padding)}}"}"""));
        SchemaRegistryClient client = new(transport, TimeProvider.System);
        foreach (int id in Enumerable.Range(1, schemas).Append(schemas).Append(1)) await client.GetSchemaAsync(id);

        Assert.Equal(schemas + 1, transport.Requests);
    }

    [Fact]
    public void Fuzz_responses() => Fuzz.Bytes(
        ["""{"schemaType":"JSON","schema":"{\"$ref\":\"a\"}","references":[{"name":"a","subject":"s","version":1}]}"""u8.ToArray()],
        static body =>
        {
            ValueTask<ParsedSchema> result =
                new SchemaRegistryClient(new CannedTransport(200, body), TimeProvider.System).GetSchemaAsync(1);
            Exception? failure = result.AsTask().Exception?.InnerException;
            return failure is null or RegistryRequestException or InvalidSchemaException ? failure is null : throw failure;
        });

    private sealed class CannedTransport(int status, byte[] response) : IRegistryTransport
    {
        public int Requests { get; private set; }

        public Task<RegistryResponse> SendAsync(string method, string pathAndQuery, byte[]? body, CancellationToken cancellation)
        {
            Requests++;
            return Task.FromResult(new RegistryResponse(status, response));
        }
    }
}
