using System.Text.Json;
using System.Text.Json.Nodes;
using Avro;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Google.Protobuf.WellKnownTypes;

namespace KafkaCompatBroker.Schemas.Tests.Oracles;

/// <summary>The libraries of a format read every text that a registry can serve for generated schemas.</summary>
[Trait("Group", "Slow")]
public sealed class ServedTextTests
{
    private const int Count = 40;

    [InstalledFact(Oracle.PythonPackages + "avro", "/usr/share/java/avro.jar", "/usr/bin/javac")]
    public async Task Avro_is_read_by_dotnet_Java_and_Python()
    {
        List<JsonNode> pairs = await Oracle.GenerateAsync("avro_pairs.py", Count);
        List<string[]> texts = await ReadInPythonAsync(SchemaTypes.Avro, pairs);

        Assert.All(texts.SelectMany(static own => own), static text => Assert.IsType<RecordSchema>(Schema.Parse(text)));
        IEnumerable<string> lines = texts.Select((own, index) => $"{own[0]}\t{own[1]}\t{pairs[index]["payloads"]![0]}\n");
        Assert.All(await Oracle.RunAvroAsync(lines), static line => Assert.Contains("\tCOMPATIBLE\ttrue\t", line));
    }

    [InstalledFact(Oracle.PythonPackages + "google/protobuf", "/usr/bin/protoc", "/usr/include/google/protobuf/struct.proto")]
    public async Task Protobuf_is_read_by_dotnet_protoc_and_Python()
    {
        FileDescriptor[] imports =
            [Int32Value.Descriptor.File, Timestamp.Descriptor.File, Duration.Descriptor.File, Struct.Descriptor.File];
        foreach (string[] own in await ReadInPythonAsync(SchemaTypes.Protobuf, await Oracle.GenerateAsync("protobuf_pairs.py", Count)))
        {
            ByteString[] files = [.. imports.Select(static file => file.SerializedData), ByteString.FromBase64(own[2])];
            Assert.Equal("Main", FileDescriptor.BuildFromByteStrings(files)[^1].MessageTypes[1].Name);
        }
    }

    [InstalledFact(Oracle.PythonPackages + "jsonschema")]
    public async Task Json_schemas_are_read_by_dotnet_and_Python()
    {
        List<string[]> texts = await ReadInPythonAsync(SchemaTypes.Json, await Oracle.GenerateAsync("json_pairs.py", Count));
        foreach (string text in texts.SelectMany(static own => own.Distinct()))
        {
            Assert.Contains("shared", (await NJsonSchema.JsonSchema.FromJsonAsync(text)).Definitions.Keys);
        }
    }

    /// <summary>Returns the canonical, normalized, serialized and resolved text of each schema.</summary>
    private static async Task<List<string[]>> ReadInPythonAsync(string type, List<JsonNode> pairs)
    {
        List<string[]> texts =
        [
            .. from pair in pairs
               let schema = SchemaParser.Parse(type, pair.Text("old"))
               select (string[])[schema.CanonicalText, schema.NormalizedText, schema.SerializedText, schema.ResolvedText],
        ];
        string input = JsonSerializer.Serialize(texts.SelectMany(static own => own.Distinct()));
        await Oracle.RunAsync("/usr/bin/python3", [Oracle.PathOf("read_texts.py"), type], input);
        return texts;
    }
}
