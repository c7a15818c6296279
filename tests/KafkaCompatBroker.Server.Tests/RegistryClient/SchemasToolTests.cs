using System.Text.Json.Nodes;

namespace KafkaCompatBroker.RegistryClient.Tests;

public sealed class SchemasToolTests : IAsyncLifetime
{
    private const string Number = "{'name':'number','type':'string'}";

    private readonly string _url = $"http://127.0.0.1:{Ports.Next()}";
    private TestBroker _broker = null!;

    private string Login => $"--bootstrap-server 127.0.0.1:{_broker.Server.Endpoints["CLIENTS"].Port} --command-config " + Write(
        "root.properties",
        "security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config="
        + "org.apache.kafka.common.security.plain.PlainLoginModule required username='root' password='secret';");

    public async Task InitializeAsync() => _broker = await SecuredBroker.StartAsync(("schema.registry.listeners", _url));

    public Task DisposeAsync() => _broker.DisposeAsync().AsTask();

    [Fact]
    public async Task A_file_is_checked_registered_and_shown_with_the_credentials_of_the_cluster()
    {
        string first = Order("1", Number), bad = Order("2", $"{Number},{{'name':'coupon','type':'string'}}");
        Assert.Contains("does not exist", await OutputAsync($"check orders {first}"));
        Assert.Equal("""{"subject":"orders","id":1}""", await OutputAsync($"register orders {first} --json"));

        CommandResult check = await RunAsync($"check orders {bad}"), register = await RunAsync($"register orders {bad}");

        Assert.Equal((1, 1), (check.ExitCode, register.ExitCode));
        Assert.All([check.Output, register.Errors], static text => Assert.Matches("^.*incompatible.*\n[^{]*'coupon'[^{]*$", text));
        Assert.False((bool)JsonNode.Parse((await RunAsync($"check orders {bad} --json")).Output)!["compatible"]!);
        await OutputAsync($"register orders {Order("3", $"{Number},{{'name':'coupon','type':'string','default':''}}")}");
        Assert.Matches(@"^VERSION +ID +FORMAT\n1 +1 +AVRO\n2 +2 +AVRO$", await OutputAsync("versions orders"));
        Assert.Contains("coupon", await OutputAsync("show orders"));
        Assert.Equal(await File.ReadAllTextAsync(first), await OutputAsync("show orders --schema-version 1"));
    }

    [Fact]
    public async Task A_file_can_have_references_and_another_registry_gets_no_credentials()
    {
        await OutputAsync($"register price {Write("price.proto", "syntax = 'proto3'; message Price {}")}");
        string bill = Write("bill.txt", "syntax = 'proto3'; import 'price.proto'; message Bill { Price price = 1; }");

        Assert.Contains("--format", (await RunAsync($"register bill {bill}")).Errors);
        await OutputAsync($"register bill {bill} --format protobuf --reference price.proto=price:1");

        Assert.Contains("""[{"name":"price.proto","subject":"price","version":1}]""", await OutputAsync("show bill --json"));
        Assert.Equal(1, (await ToolRun.ToEndAsync($"schemas list --registry {_url}")).ExitCode);
        Assert.Equal("bill\nprice\n", await ToolRun.OutputAsync($"schemas list --registry {_url.Replace("//", "//root:secret@")}"));
    }

    [Fact]
    public async Task A_subject_returns_to_the_global_level_and_keeps_its_other_options()
    {
        using HttpRegistryTransport registry = new(_url, HttpRegistryTransport.Basic("root:secret"), null, TimeSpan.FromSeconds(60));
        Assert.Equal("FULL", await OutputAsync("level orders --set full"));
        await registry.SendAsync("PUT", "/config/orders", """{"normalize":true}"""u8.ToArray(), default);

        Assert.Equal("BACKWARD", await OutputAsync("level orders --set global"));

        await OutputAsync("level --set NONE");
        Assert.Equal("""{"subject":"orders","level":"NONE"}""", await OutputAsync("level orders --json"));
        Assert.True((bool)JsonNode.Parse((await registry.SendAsync("GET", "/config/orders", null, default)).Body.Span)!["normalize"]!);
        Assert.Equal(1, (await RunAsync("level orders FULL")).ExitCode);
    }

    [Fact]
    public async Task The_body_of_a_request_is_not_taken_for_a_JSON_Schema()
    {
        string body = Write("body.json", """{"schemaType": "JSON", "schema": "{\"type\": \"string\"}"}""");
        await OutputAsync($"register orders {Write("schema.json", """{"type": "object", "schema": "a misspelled keyword"}""")}");

        CommandResult[] results = [await RunAsync($"check orders {body}"), await RunAsync($"register orders {body}")];

        Assert.All(results, static result => Assert.Equal((1, true), (result.ExitCode, result.Errors.Contains("the body of a request"))));
    }

    [Fact]
    public async Task A_deletion_asks_first()
    {
        await OutputAsync($"register orders {Order("1", Number)}");
        await OutputAsync($"register orders {Order("2", "")}");

        Assert.Contains("--yes", (await RunAsync("delete orders")).Errors);
        Assert.Equal(1, (await RunAsync("delete orders", "n\n")).ExitCode);
        (await RunAsync("delete orders --schema-version 2 --permanent", "y\n")).Succeeded();

        Assert.Single(JsonNode.Parse(await OutputAsync("versions orders --json"))!["versions"]!.AsArray());
        await OutputAsync("delete orders --yes");
        Assert.Equal("""{"subjects":[]}""", await OutputAsync("list --json"));
        await OutputAsync("delete orders --yes --permanent");
        Assert.Contains("not found", (await RunAsync("delete orders --yes --permanent")).Errors);
    }

    private Task<CommandResult> RunAsync(string line, string? typed = null) => ToolRun.AsOwnCommandAsync($"schemas {line} {Login}", typed);

    private async Task<string> OutputAsync(string line) => (await RunAsync(line)).Succeeded().Output.Trim();

    private string Order(string name, string fields) => Write($"{name}.avsc", $"{{'type':'record','name':'Order','fields':[{fields}]}}");

    private string Write(string name, string text)
    {
        string path = Path.Combine(_broker.Directory, name);
        File.WriteAllText(path, text.Replace('\'', '"'));
        return path;
    }
}
