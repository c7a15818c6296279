using KafkaCompatBroker.Compatibility.Tests.Fixtures;

namespace KafkaCompatBroker.Compatibility.Tests.Startup;

/// <summary>A node that cannot start or continue logs that in the words that operators search for.</summary>
public sealed class FatalErrorLogTests
{
    [BrokerExecutableFact]
    public async Task A_second_start_and_the_loss_of_the_only_directory_are_logged()
    {
        using var scratch = new ScratchDirectory();
        await using var node = NodeCluster.OfOne([$"metadata.log.dir={scratch["metadata"]}"]);
        await using var broker = await node.FormatAndLaunchAsync();
        var second = await CommandResult.RunAsync(NodeCluster.Script("kafka-server-start.sh"), [node.PropertiesFile()]);
        Assert.Contains(second.Lines, static line => line.Contains("FATAL Exiting Kafka due to fatal exception", StringComparison.Ordinal));

        Directory.Move(node.DataDirectory(), $"{node.DataDirectory()}-gone");
        await File.WriteAllTextAsync(node.DataDirectory(), "");
        using var producer = ConfluentClients.Producer(node.Bootstrap());
        producer.Produce("orders", new());

        Assert.Equal(1, await broker.WaitForExitAsync());
        foreach (var words in (string[])["ERROR Stopping serving logs in dir", "FATAL Shutdown broker because"])
        {
            Assert.Contains(broker.Output, line => line.Contains(words, StringComparison.Ordinal));
        }
    }
}
