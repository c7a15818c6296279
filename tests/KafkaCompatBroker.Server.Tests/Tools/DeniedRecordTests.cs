using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Tools.Tests;

/// <summary>kafka-broker produce and consume as a user who may not.</summary>
public sealed class DeniedRecordTests
{
    private const string Module = "org.apache.kafka.common.security.plain.PlainLoginModule required";

    [Fact]
    public async Task A_wrong_password_and_a_missing_permission_are_one_line_and_exit_code_1()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("listener.name.clients.plain.sasl.jaas.config", $"{Module} user_ada=\"secret\";"));
        await broker.CreateTopicAsync("visible");
        await broker.AllowAsync("User:ada", AclOperation.Describe, AclResourceType.Topic, "visible");
        using ScratchDirectory files = new();

        await FailsAsync("visible", "wrong", "Authentication failed");
        await FailsAsync("hidden", "secret", "Not authorized to access topics: [hidden]");
        await UntilPassesAsync(() => FailsAsync("visible", "secret", "Topic authorization failed"));

        async Task FailsAsync(string topic, string password, string cause)
        {
            string file = files.Write(
                "client.properties",
                $"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={Module} username=ada password={password};");
            string words = $"{topic} --bootstrap-server 127.0.0.1:{broker.Server.Endpoints["CLIENTS"].Port} --command-config {file}";

            CommandResult produced = await ToolRun.ToEndAsync($"produce {words}", "a\nb\nc\n");
            CommandResult consumed = await ToolRun.ToEndAsync($"consume {words}");

            Assert.Equal((1, 1), (produced.ExitCode, consumed.ExitCode));
            Assert.Contains(cause, Assert.Single(produced.ErrorLines()));
            Assert.Contains(cause, Assert.Single(consumed.ErrorLines()[..^1]));
        }
    }

    [Fact]
    public async Task A_user_who_may_only_write_needs_no_sample_of_the_keys()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("listener.name.clients.plain.sasl.jaas.config", $"{Module} user_ada=\"secret\";"));
        await broker.CreateTopicAsync("orders", 3);
        await broker.AllowAsync("User:ada", AclOperation.Write, AclResourceType.Topic, "orders");
        using ScratchDirectory files = new();
        string file = files.Write(
            "client.properties",
            $"security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config={Module} username=ada password=secret;");
        string line = $"produce orders --bootstrap-server 127.0.0.1:{broker.Server.Endpoints["CLIENTS"].Port} --command-config {file} "
            + "--reader-property parse.key=true";
        await UntilPassesAsync(() => ToolRun.OutputAsync(line, "a\t1\n"));

        Assert.Equal("", (await ToolRun.ToEndAsync(line, "a\t2\n")).Succeeded().Errors);
    }
}
