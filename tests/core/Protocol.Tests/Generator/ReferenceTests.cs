using System.Text.Json;
using KafkaCompatBroker.Protocol.Generator.Spec;
using KafkaCompatBroker.Protocol.Tests.Wire;

namespace KafkaCompatBroker.Protocol.Tests.Generator;

/// <summary>The reference lists the names, types, versions, tags and defaults of Apache Kafka 4.4's messages, and its errors.</summary>
public sealed class ReferenceTests
{
    private static readonly JsonElement Reference = GoldenVector.ReadJson("protocol.json.gz");

    [Fact]
    public void Our_specs_say_what_the_reference_says_field_by_field()
    {
        Dictionary<string, MessageSpec> ours = SpecFolder.ParseAll()
            .Where(file => file.Api is not { Key: >= 20000 }).SelectMany(file => file.Messages)
            .ToDictionary(message => message.Name);
        HashSet<string> removed =
            [.. SpecFolder.ParseAll().Where(file => file.Api is { Versions.IsEmpty: true }).Select(file => file.Api!.Name)];
        var differences = new List<string>();
        int compared = 0;
        foreach (JsonElement reference in Reference.GetProperty("messages").EnumerateArray())
        {
            string name = reference.GetProperty("name").GetString()!;
            if (reference.GetProperty("validVersions").GetString() == "none")
            {
                Assert.Contains(name.Replace("Request", "").Replace("Response", ""), removed);
            }
            else if (ours.Remove(name, out MessageSpec? own))
            {
                differences.AddRange(ReferenceComparison.Compare(own, reference));
                compared++;
            }
            else
            {
                differences.Add($"{name} has no spec");
            }
        }

        Assert.True(differences.Count == 0, string.Join('\n', differences));

        // The reference lacks these formats. Files that Apache Kafka or an earlier release wrote prove them.
        Assert.Equal(
            [
                "DeletedTopicFile", "PrincipalWithGroups", "ProducerSnapshot", "RemoteLogSegmentMetadataRecord",
                "RemoteLogSegmentMetadataSnapshotRecord", "RemoteLogSegmentMetadataUpdateRecord", "RemotePartitionDeleteMetadataRecord",
            ],
            ours.Keys.Order(StringComparer.Ordinal));
        Assert.True(compared > 250, $"only {compared} messages compared");
    }

    [Fact]
    public void Our_error_codes_are_those_of_the_reference()
    {
        IEnumerable<(int Code, string Name, bool Retriable)> expected = Reference.GetProperty("errors").EnumerateArray()
            .Select(error =>
                (error.GetProperty("code").GetInt32(), error.GetProperty("name").GetString()!,
                    error.GetProperty("retriable").GetBoolean()));

        IEnumerable<(int Code, string Name, bool Retriable)> actual = SpecFolder.ParseAll()
            .SelectMany(file => file.Errors)
            .Select(error => (error.Code, error.Name, error.Retriable));

        Assert.Equal(expected.OrderBy(error => error.Code), actual.OrderBy(error => error.Code));
    }
}
