using KafkaCompatBroker.Tools.Tests.Mirrors;

namespace KafkaCompatBroker.Tools.Tests;

public sealed class MistypedConfigTests
{
    [Fact]
    public async Task Only_our_own_commands_warn_of_a_mistyped_client_property_and_of_no_real_one()
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        using ScratchDirectory files = new();
        string file = files.Write("client.properties", "securty.protocol=SSL\nssl.protocol=TLSv1.3\nsession.timeout.ms=9000\nacks=1");

        string errors = (await cluster.RunAsync($"whoami --command-config {file}")).Errors;

        Assert.EndsWith("securty.protocol is ignored; did you mean security.protocol?", Assert.Single(errors.TrimEnd().Split('\n')));
        Assert.Empty((await cluster.RunAsync($"topics --list --command-config {file}")).Errors);
    }

    [Theory]
    [InlineData("restore --deleted --topics orders --config retension.ms=1")]
    [InlineData("topics --create --topic other --config retention.sm=1")]
    [InlineData("configs --alter --topic orders --add-config retention.sm=1")]
    public async Task A_mistyped_topic_config_gets_a_suggestion_only_on_standard_error(string line)
    {
        await using CopiedCluster cluster = await CopiedCluster.StartAsync();
        await cluster.WriteAsync("orders", "first");

        CommandResult result = await ToolRun.ToEndAsync(cluster.Line(line));

        Assert.Contains("did you mean retention.ms?", result.Errors);
        Assert.DoesNotContain("did you mean", result.Output);
    }
}
