using System.Text.Json.Nodes;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>With --json, all of standard output is one object.</summary>
[Trait("Group", "Slow")]
public sealed class JsonOutputTests : MirroredClusters
{
    [Fact]
    public async Task Nodes_and_the_identity_are_described()
    {
        await Old.WriteAsync("orders", "first");

        JsonNode node = Only((await ReadAsync(Old.Line("nodes")))["nodes"]);
        Assert.Equal((1, "up", null), ((int)node["id"]!, (string?)node["state"], (string?)node["rack"]));
        Assert.Equal("""["broker","controller"]""", node["roles"]!.ToJsonString());
        Assert.True((long)node["bytes"]! > 0);
        JsonNode identity = await ReadAsync(Old.Line("whoami"));
        Assert.Equal(("User:ANONYMOUS", null), ((string?)identity["principal"], (long?)identity["expiresAtMs"]));
        Assert.Empty((await ReadAsync(Old.Line("balance --dry-run")))["partitions"]!.AsArray());
    }

    [Fact]
    public async Task Empty_lists_are_empty_arrays()
    {
        foreach (string line in (string[])["restore --deleted", "restore --stray", "mirror describe"])
        {
            Assert.Empty((await ReadAsync(Old.Line(line)))["topics"]!.AsArray());
        }
    }

    [Fact]
    public async Task A_backup_is_listed_and_its_damage_is_a_problem()
    {
        await Old.WriteAsync("orders", "saved");
        string store = Directory.CreateDirectory(Files["store"]).FullName;
        await Old.RunAsync($"backup --to {store} --topics orders");

        JsonNode point = Only((await ReadAsync($"backup list --from {store}"))["points"]);
        Assert.Equal((1, "complete", "orders"), ((int)point["topics"]!, (string?)point["state"], (string?)point["selection"]));
        string verify = $"backup verify --from {store} --at {point["point"]}";
        Assert.True((bool)(await ReadAsync(verify))["ok"]!);

        Array.ForEach(Directory.GetFiles(store, "*.log", SearchOption.AllDirectories), File.Delete);
        JsonNode verdict = await ReadAsync(verify, exitCode: 1);
        Assert.False((bool)verdict["ok"]!);
        Assert.StartsWith("orders:", (string?)Only(verdict["problems"]));
    }

    [Fact]
    public async Task A_mirror_is_described_and_verified()
    {
        await Old.WriteAsync("orders", "copied");
        await MirrorUntilAsync("mirror describe", " ago");

        JsonNode topic = Only((await ReadAsync(New.Line("mirror describe --topics orders")))["topics"]);
        Assert.Equal(("orders", "mirroring"), ((string?)topic["name"], (string?)topic["state"]));
        Assert.True((long)topic["completeAtMs"]! > 0);
        Assert.True((bool)(await ReadAsync(New.Line($"mirror verify {Source()} --topics orders")))["ok"]!);
    }

    private static JsonNode Only(JsonNode? list) => Assert.Single(list!.AsArray())!;

    private static async Task<JsonNode> ReadAsync(string line, int exitCode = 0)
    {
        CommandResult result = await ToolRun.ToEndAsync($"{line} --json");
        Assert.True(result.ExitCode == exitCode, $"{result}");
        return JsonNode.Parse(result.Output)!;
    }
}
