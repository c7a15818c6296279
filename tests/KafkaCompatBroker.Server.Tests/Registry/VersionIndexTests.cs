using KafkaCompatBroker.Registry.State;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class VersionIndexTests
{
    [Fact]
    public void The_indexes_find_what_a_scan_of_all_versions_finds_after_any_records()
    {
        for (int seed = 0; seed < 50; seed++)
        {
            Random random = new(seed);
            RegistryState state = RegistryState.Empty;
            HashSet<string> guids = [];
            for (int step = 0; step < 40; step++)
            {
                state = state.Apply(RandomRecord(random), [], guardsIds: random.Next(2) == 0);
                StoredSchema[] all = [.. state.AllVersions(includesDeleted: true)];
                guids.UnionWith(all.Select(static schema => schema.Guid));
                bool findsGuids = guids.All(
                    guid => all.Where(schema => schema.Guid == guid).SequenceEqual(state.WithGuid(guid.ToUpperInvariant())));
                bool findsReferrers = all.All(
                    target => all.Where(schema => References(schema, target)).SequenceEqual(state.ReferrersOf(target)));
                Assert.Equal((seed, true, true), (seed, findsGuids, findsReferrers));
            }
        }
    }

    private static bool References(StoredSchema schema, StoredSchema target) => schema.Content.Source.References.Any(reference =>
        reference.Version == target.Version && SubjectName.Qualify(reference.Subject, schema.Context) == target.Subject);

    private static StoreRecord RandomRecord(Random random)
    {
        SchemaReference[] references =
            [.. Enumerable.Range(0, random.Next(3)).Select(_ => new SchemaReference("name", Subject(), random.Next(1, 3)))];
        SchemaContent content = new(new("AVRO", $"text {random.Next(2)}", references), null, null);
        StoredSchema version = new(Subject(), random.Next(1, 3), random.Next(1, 9), content);
        return random.Next(6) switch
        {
            0 => new(RecordKey.Of(version).ToBytes(), null),
            1 => new(new RecordKey(RecordKey.DeleteSubject, version.Subject).ToBytes(), """{"version":2}"""u8.ToArray()),
            _ => new(RecordKey.Of(version).ToBytes(), version.ToRecordValue().Bytes()),
        };

        string Subject() => $"{(random.Next(3) == 0 ? ":.other:" : "")}s{random.Next(2)}";
    }
}
