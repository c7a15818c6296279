using static KafkaCompatBroker.Tools.Tests.Nodes.Commands;

namespace KafkaCompatBroker.Tools.Tests.Nodes;

/// <summary>What nodes with hand-written files do with the data, and what they say about it.</summary>
public sealed class DefaultsTests
{
    private const string Factor = "default.replication.factor";

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData(2, null, 1)]
    [InlineData(3, null, 3)]
    [InlineData(3, "1", 1)]
    public async Task Topics_the_description_and_the_doctor_agree_on_the_replication_factor(int brokers, string? setOnOthers, int expected)
    {
        await using TestCluster cluster = await TestCluster.StartVotersAsync(1, isDynamic: false);
        Dictionary<string, string> properties = setOnOthers is null ? [] : new() { [Factor] = setOnOthers };
        while (cluster.Brokers.Count < brokers) await cluster.Prepare(properties).RunAsync();

        TestBroker first = cluster.Brokers[0];
        await RunAsync(first, "topics --create --topic orders");
        await cluster.UntilAgreedAsync();

        Assert.Equal(expected, first.Server.Metadata.Image.Topic("orders")!.Partitions[0].Replicas.Length);
        Assert.Contains($"DEFAULT_CONFIG:{Factor}={expected}}}", await RunAsync(first, "configs --describe --all --broker 1"));
        Assert.Equal(expected == 1, (await TryAsync(first.Port, "doctor")).Text.Contains(Factor, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("/tmp")]
    [InlineData("/dev/shm")]
    public async Task The_doctor_reports_data_that_a_reboot_would_erase(string parent)
    {
        if (!OperatingSystem.IsLinux()) return;
        const string Finding = "A reboot can erase";
        string directory = Path.Combine(parent, $"kafka-logs-{Guid.NewGuid():N}");
        try
        {
            await using TestBroker broker = await TestBroker.StartAsync(new Dictionary<string, string> { ["log.dirs"] = directory });
            Assert.Matches($"(?s){Finding}.*{directory}", (await TryAsync(broker.Port, "doctor")).Text);
        }
        finally
        {
            Directory.Delete(directory, recursive: true);
        }

        await using TestBroker temporary = await TestBroker.StartAsync();
        Assert.DoesNotContain(Finding, (await TryAsync(temporary.Port, "doctor")).Text);
    }
}
