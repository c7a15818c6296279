using System.Buffers.Binary;
using System.Diagnostics;
using System.Text.Json.Nodes;
using Avro.Generic;
using Confluent.Kafka;
using Confluent.SchemaRegistry;
using Confluent.SchemaRegistry.Serdes;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;
using Newtonsoft.Json.Linq;

namespace KafkaCompatBroker.Registry.Tests;

/// <summary>Confluent's .NET client and the two Node.js clients: each writes a record, all read all, and the schema has one id.</summary>
[Trait("Group", "Slow")]
public sealed class RealClientTests : IAsyncLifetime
{
    private static readonly SerializationContext Value = new(MessageComponentType.Value, "files");

    private TestBroker _broker = null!;

    private string Url => $"http://{_broker.Server.SchemaRegistryEndpoint}";

    public async Task InitializeAsync() => _broker = await TestBroker.StartAsync(RegistryCaller.Properties());

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    [NodeClientsFact]
    public async Task Avro_records_are_exchanged()
    {
        const string Text =
            """{ "name": "test.File", "fields": [{ "type": { "type": "string" }, "name": "fileName" }], "type": "record" }""";
        GenericRecord written = new((Avro.RecordSchema)Avro.Schema.Parse(Text));
        written.Add("fileName", "dotnet");
        using CachedSchemaRegistryClient writing = Connect(), reading = Connect();
        await ExchangeAsync(
            "AVRO", Text, await new AvroSerializer<GenericRecord>(writing).SerializeAsync(written, Value),
            async bytes => $"{(await new AvroDeserializer<GenericRecord>(reading).DeserializeAsync(bytes, false, Value))["fileName"]}");
    }

    [NodeClientsFact]
    public async Task Json_records_are_exchanged()
    {
        const string Text = """{ "type": "object", "properties": { "fileName": { "type": "string" } } }""";
        using CachedSchemaRegistryClient writing = Connect(), reading = Connect();
        JsonSerializer<JObject> serializer = new(writing, new Schema(Text, SchemaType.Json));
        await ExchangeAsync(
            "JSON", Text, await serializer.SerializeAsync(new JObject { ["fileName"] = "dotnet" }, Value),
            async bytes => $"{(await new JsonDeserializer<JObject>(reading).DeserializeAsync(bytes, false, Value))["fileName"]}");
    }

    [NodeClientsFact]
    public async Task Protobuf_records_are_exchanged_whether_the_schema_is_sent_as_a_descriptor_or_as_text()
    {
        using CachedSchemaRegistryClient writing = Connect(), reading = Connect();

        // These are the calls of Confluent's Protobuf serializer: it registers the descriptor in Base64, and wants that form back.
        int id = await writing.RegisterSchemaAsync(
            "files-value", new Schema(SourceContext.Descriptor.File.SerializedData.ToBase64(), SchemaType.Protobuf));
        byte[] written = [0, 0, 0, 0, (byte)id, 0, .. new SourceContext { FileName = "dotnet" }.ToByteArray()];
        Schema fetched = await reading.GetSchemaBySubjectAndIdAsync("files-value", id, "serialized");
        var file = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(fetched.SchemaString));
        Assert.Equal(SourceContext.Descriptor.Name, Assert.Single(file.MessageType).Name);
        using RegistryCaller registry = new(_broker);
        await ExchangeAsync(
            "PROTOBUF", "// With a comment.\n" + await registry.CallAsync("GET /schemas/ids/1/schema"), written,
            static bytes => Task.FromResult(SourceContext.Parser.ParseFrom(bytes[6..]).FileName));
    }

    private CachedSchemaRegistryClient Connect() => new(new SchemaRegistryConfig { Url = Url });

    private async Task ExchangeAsync(string type, string schema, byte[] written, Func<byte[], Task<string>> read)
    {
        string script = Path.Combine(AppContext.BaseDirectory, "registry-clients.js");
        using Process node = Process.Start(new ProcessStartInfo("node", [script, Url, type, schema, Convert.ToBase64String(written)])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,

            // One of the clients loads the AWS SDK.
            Environment = { ["NODE_PATH"] = NodeClientsFactAttribute.Packages, ["AWS_EC2_METADATA_DISABLED"] = "true" },
        })!;
        string[] output = await Task.WhenAll(node.StandardOutput.ReadToEndAsync(), node.StandardError.ReadToEndAsync());
        await node.WaitForExitAsync();
        Assert.True(node.ExitCode == 0, output[1]);

        JsonNode result = JsonNode.Parse(output[0])!;
        byte[][] records = [.. result["records"]!.AsArray().Select(static record => Convert.FromBase64String((string)record!))];
        string[] writers = ["dotnet", "confluent", "kafkajs"];
        Assert.Equal([.. writers, .. writers], result["read"]!.AsArray().Select(static name => $"{name}"));
        Assert.Equal(writers, await Task.WhenAll(records.Select(read)));
        Assert.Equal([1, 1, 1], records.Select(static record => BinaryPrimitives.ReadInt32BigEndian(record.AsSpan(1))));
    }
}

internal sealed class NodeClientsFactAttribute : FactAttribute
{
    public NodeClientsFactAttribute() =>
        Skip = Directory.Exists(Packages) ? null : "REGISTRY_CLIENTS does not name the result of tests/runner/npm-packages registry";

    public static string? Packages => Environment.GetEnvironmentVariable("REGISTRY_CLIENTS");
}
