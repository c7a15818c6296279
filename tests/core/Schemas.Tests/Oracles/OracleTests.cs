using System.Text.Json.Nodes;
using Google.Protobuf.Reflection;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Schemas.Tests.Oracles;

[Trait("Group", "Slow")]
public sealed class OracleTests(ITestOutputHelper output)
{
    private const string Jars = "/usr/share/java/";

    [InstalledFact(Oracle.PythonPackages + "avro", Jars + "avro.jar", "/usr/bin/javac")]
    public async Task Avro_verdicts_texts_and_records_are_those_of_Java_and_Python()
    {
        List<JsonNode> pairs = await Oracle.GenerateAsync("avro_pairs.py");
        string[] java = await Oracle.RunAvroAsync(
            pairs.Select(static pair => $"{pair["old"]}\t{pair["new"]}\t{string.Join('\t', pair["payloads"]!.AsArray())}\n"));
        Assert.Equal(Oracle.Pairs, java.Length);

        CheckAll(SchemaTypes.Avro, pairs, (index, pair, older, problems) =>
        {
            string[] expected = java[index].Split('\t');
            Assert.Equal(expected[0], older.CanonicalText);
            Assert.Equal(older.NormalizedText, SchemaParser.Parse(SchemaTypes.Avro, older.NormalizedText).NormalizedText);
            Assert.Equal(expected[1] == "COMPATIBLE", problems.Count == 0);
            Assert.Equal(pair["kinds"]!.AsArray().Count == 0, problems.Count == 0);
            Assert.True(problems.Count > 0 || expected[2] == "true", "Java cannot read a record.");
            byte[] payload = Convert.FromHexString((string)pair["payloads"]![0]!);
            Assert.Equal(payload, older.Encode(older.Decode(payload, JsonStyle.Standard), JsonStyle.Standard));

            // Java reads maps into hash tables, so the order of their entries may differ.
            AssertSameJson(expected[3], older.Decode(payload, JsonStyle.Standard));
        });
    }

    [InstalledFact(Oracle.PythonPackages + "google/protobuf", "/usr/bin/protoc", "/usr/include/google/protobuf/struct.proto")]
    public async Task Protobuf_descriptors_and_records_are_those_of_protoc_and_compatible_schemas_read_every_field()
    {
        CheckAll(SchemaTypes.Protobuf, await Oracle.GenerateAsync("protobuf_pairs.py"), (_, pair, older, problems) =>
        {
            FileDescriptorProto expected = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(pair.Text("descriptor")));
            FileDescriptorProto actual = FileDescriptorProto.Parser.ParseFrom(Convert.FromBase64String(older.SerializedText));
            (expected.Name, expected.Syntax) = (actual.Name, actual.Syntax);
            Assert.Equal(expected, actual);
            Assert.Equal(older.NormalizedText, SchemaParser.Parse(SchemaTypes.Protobuf, pair.Text("descriptor")).NormalizedText);
            Assert.True(problems.Count > 0 || (bool)pair["reads"]!, "Protobuf for Python loses a field.");

            byte[] payload = [2, 2, .. Convert.FromHexString(pair.Text("payload"))];
            Assert.Equal(payload, older.Encode(older.Decode(payload, JsonStyle.Standard), JsonStyle.Standard, older.MessageNames[1]));
            AssertSameJson(pair.Text("json"), older.Decode(payload, JsonStyle.Standard));
        });
    }

    [InstalledFact(Oracle.PythonPackages + "jsonschema")]
    public async Task Json_documents_are_valid_as_in_Python_and_stay_valid_in_compatible_schemas()
    {
        CheckAll(SchemaTypes.Json, await Oracle.GenerateAsync("json_pairs.py"), (_, pair, older, problems) =>
        {
            foreach (JsonNode document in pair["documents"]!.AsArray().OfType<JsonNode>())
            {
                bool isValid = Fuzz.RunsWithout<InvalidPayloadException>(() => older.Encode(document.Text("json"), JsonStyle.Standard));
                Assert.True(isValid == (bool)document["old"]!, $"Python disagrees on {document["json"]}");
                Assert.True(problems.Count > 0 || !isValid || (bool)document["new"]!, $"The new schema rejects {document["json"]}");
            }
        });
    }

    private static void AssertSameJson(string expected, string actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), JsonNode.Parse(actual)), $"Expected {expected}, but got {actual}");

    private void CheckAll(string type, List<JsonNode> pairs, Action<int, JsonNode, ParsedSchema, IReadOnlyList<Incompatibility>> check)
    {
        int compatible = 0;
        List<string> failures = [];
        foreach ((int index, JsonNode pair) in pairs.Index())
        {
            Exception? failure = Record.Exception(() =>
            {
                ParsedSchema older = SchemaParser.Parse(type, pair.Text("old"));
                IReadOnlyList<Incompatibility> problems =
                    SchemaParser.Parse(type, pair.Text("new")).CompareWith(older, CompatibilityDirection.Backward);
                if (problems.Count == 0) compatible++;
                Assert.Empty(SchemaParser.Parse(type, older.CanonicalText).CompareWith(older, CompatibilityDirection.Full));
                check(index, pair, older, problems);
            });
            if (failure is not null) failures.Add($"Seed {index}: {failure.Message}\n{pair["old"]}\n{pair["new"]}");
        }

        output.WriteLine($"{type}: {compatible} of {pairs.Count} pairs are compatible.");
        Assert.True(failures.Count == 0, $"{failures.Count} pairs fail. The shortest: {failures.MinBy(static failure => failure.Length)}");
        Assert.InRange(compatible, Oracle.Pairs / 4, Oracle.Pairs * 3 / 4);
    }
}
