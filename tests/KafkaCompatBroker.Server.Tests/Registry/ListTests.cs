using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Http;
using KafkaCompatBroker.Registry.Api;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

/// <summary>Lists that are long compared with the node's memory.</summary>
public sealed class ListTests
{
    private const int BudgetBytes = 1024 * 1024;

    private static readonly string Item = new('ä', 500);

    [Fact]
    public void A_list_beyond_the_budget_is_refused_before_it_is_complete_and_can_be_read_in_parts()
    {
        int written = 0;

        RegistryException refusal = Assert.Throws<RegistryException>(() => Request("/schemas").Page(Enumerable.Range(0, 20_000), Write));

        Assert.Matches("1 MiB.*offset and limit", refusal.Message);
        Assert.Equal(400, refusal.Status);
        Assert.InRange(written, 1_000, 1_200);
        Assert.Equal(
            $"[{string.Join(',', Enumerable.Range(19_100, 900).Select(static number => $"\"{Item}{number}\""))}]",
            Request("/schemas?offset=19100&limit=1000").Page(Enumerable.Range(0, 20_000), Write).Response);

        JsonNode Write(int number)
        {
            written++;
            return $"{Item}{number}";
        }
    }

    [Fact]
    public async Task A_list_of_several_pieces_arrives_whole()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        string[] fields = [.. Enumerable.Range(0, 2_000).Select(static number => $"field{number}")];
        string[] schemas = [.. "ABC".Select(name => AvroRecord($"{name}", fields))];
        for (int at = 0; at < schemas.Length; at++) await registry.RegisterAsync($"s{at}", schemas[at]);

        Assert.Equal(schemas, (await registry.ReadAsync("GET /schemas")).AsArray().Select(static each => (string?)each!["schema"]));
    }

    private static RegistryRequest Request(string target) =>
        new(new HttpRequest("GET", target, new Dictionary<string, string>(), IPAddress.Loopback)) { ListBytesMax = BudgetBytes };
}
