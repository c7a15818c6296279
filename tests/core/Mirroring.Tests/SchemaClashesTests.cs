using System.Text;
using System.Text.Json;
using KafkaCompatBroker.Mirroring.Batches;
using KafkaCompatBroker.Mirroring.Clusters;
using KafkaCompatBroker.Mirroring.Comparing;
using KafkaCompatBroker.Mirroring.Points;
using KafkaCompatBroker.Mirroring.Reports;
using KafkaCompatBroker.Mirroring.Rules;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.Mirroring.Tests;

/// <summary>A copy's records never meet another schema under their id. A version is written SUBJECT=ID=TYPE.</summary>
public sealed class SchemaClashesTests
{
    private static readonly PointTopic Orders = new("orders", new(1, 1), [new(0, 1)]);
    private static readonly PointTopic Schemas = new("_schemas", new(2, 2), [new(0, 1)]);
    private static readonly CopyFilter Everything = new(new Dictionary<string, string>());

    private readonly RecordedReport _report = new();

    [Theory]
    [InlineData("orders-value=1=int", "other-value=1=long", "1")]
    [InlineData("orders-value=2=int orders-key=1=string", "a=1=long b=2=long", "1, 2")]
    [InlineData("orders-value=1=int orders-key=2=string", "a=1=int b=2=long", "2")]
    [InlineData("orders-com.example.Order=1=int", "a=1=long", "1")]
    [InlineData("orders-value=1=int", "a=2=long", null)]
    [InlineData("orders-old-value=1=int Order=2=int", "a=1=long b=2=long", null)]
    [InlineData("", "a=1=long", null)]
    public void A_topic_clashes_by_its_subjects_wherever_the_registries_keep_them(string theirs, string ours, string? ids)
    {
        foreach (ComparedSource source in (ComparedSource[])[InTopic(theirs), InRegistry(theirs)])
        {
            AssertClash(ids, source, WithTopic(() => LogOf(ours)));
            AssertClash(ids, source, Cluster([], Stub.Of<ISchemaRegistry>((nameof(ISchemaRegistry.ReadAll), SubjectsOf(ours)))));
            AssertClash(null, source, Cluster([], registry: null));
        }
    }

    [Theory]
    [InlineData(1, 2, 3, "1")]
    [InlineData(2, 1, 4, "1")]
    [InlineData(2, 2, 4, null)]
    [InlineData(2, 1, 3, null)]
    public void A_topic_clashes_by_the_ids_in_its_keys_and_values_but_not_by_a_number(int keyId, int valueId, int valueBytes, string? ids)
    {
        // Three bytes after the id make the eight of a long.
        LogRead log = Log([(WireFormat.Frame(keyId, [7]), WireFormat.Frame(valueId, new byte[valueBytes]))]);

        AssertClash(ids, InTopic("a-key=1=int b-key=2=int") with { OpenLog = _ => log }, WithTopic(() => LogOf("c=1=long d=2=int")));
    }

    [Fact]
    public void A_transaction_marker_has_no_schema_although_its_bytes_can_look_like_an_id()
    {
        Fetched marker = new(ControlRecords.EndTransactionMarker(true, 7, 0, coordinatorEpoch: 256, 0), new(0, 1));

        AssertClash(null, InTopic("a-key=1=int") with { OpenLog = _ => _ => marker }, WithTopic(() => LogOf("c=1=long")));
    }

    [Fact]
    public void The_registries_are_compared_once_for_all_topics()
    {
        int reads = 0;
        SchemaClashes clashes = new(InTopic("a-key=1=int"), WithTopic(() => LogOf($"c={++reads}=long")), _report);

        Assert.All((string[])["orders", "payments"], name => Assert.Null(clashes.Find(Orders with { Name = name })));
        Assert.Equal(1, reads);
    }

    [Fact]
    public void No_records_are_read_if_no_id_clashes() => AssertClash(
        null, InTopic("a=1=int") with { OpenLog = static _ => throw new InvalidOperationException() }, WithTopic(() => LogOf("a=1=int")));

    [Fact]
    public void Nothing_is_read_if_the_source_has_no_schemas_or_has_this_very_registry()
    {
        ListedTopic same = new(Schemas.Name, Schemas.Id, 1, 1, null);

        AssertClash(null, InRegistry(""), Stub.Of<ICluster>());
        AssertClash(null, InTopic("orders-value=1=int"), Cluster([same], registry: null));
    }

    [Fact]
    public void Every_id_may_clash_while_the_schemas_of_this_cluster_cannot_be_read()
    {
        LogRead log = Log([(null, WireFormat.Frame(2, []))]);
        ComparedSource source = InTopic("orders-value=1=int a-key=2=int") with { OpenLog = _ => log };
        SchemaClashes clashes = new(source, WithTopic(static () => throw new CommandFailure("It is down.")), _report);

        Assert.False(clashes.Accepts(Orders, "restored"));
        Assert.Matches(
            "^orders is not restored, because its schema ids 1, 2 may mean other schemas here. It is down. .*--accept-schemas and read",
            Assert.Single(_report.Failures));
    }

    private static Subject[] SubjectsOf(string versions) =>
    [
        .. from version in versions.Split(' ', StringSplitOptions.RemoveEmptyEntries)
           let parts = version.Split('=')
           let id = int.Parse(parts[1])
           let json = JsonSerializer.Serialize(new { subject = parts[0], version = 1, id, schema = $"\"{parts[2]}\"" })
           select new Subject(parts[0], [new(1, id, false, json)]),
    ];

    private static LogRead LogOf(string versions) =>
        Log([.. SubjectsOf(versions).Select(static subject => ((byte[]?)null, Encoding.UTF8.GetBytes(subject.Versions[0].Json)))]);

    private static LogRead Log((byte[]? Key, byte[] Value)[] records)
    {
        RecordBatchBuilder batch = new(new RecordBatchOptions());
        foreach ((byte[]? key, byte[] value) in records) batch.Append(0, key, value);
        return _ => new(records is [] ? default : batch.Build(), new(0, records.Length));
    }

    private static ComparedSource InTopic(string versions) =>
        new(new("source", 0, [Orders]), Everything) { Schemas = (Schemas, LogOf(versions)) };

    private static ComparedSource InRegistry(string versions) =>
        new(new("source", 0, [Orders]) { Subjects = SubjectsOf(versions) }, Everything);

    private static ICluster WithTopic(Func<LogRead> open) => Cluster([new(Schemas.Name, new Uuid(3, 3), 1, 1, null)], registry: null, open);

    private static ICluster Cluster(ListedTopic[] topics, ISchemaRegistry? registry, Func<LogRead>? open = null)
    {
        Func<object?[], object?> read = arguments => open!()((long)arguments[1]!);
        return Stub.Of<ICluster>(
            (nameof(ICluster.Topics), Stub.Of<ITopicCalls>((nameof(ITopicCalls.List), topics), (nameof(ITopicCalls.Read), read))),
            (nameof(ICluster.Registry), registry), (nameof(ICluster.RegistryTopic), Schemas.Name));
    }

    private void AssertClash(string? ids, ComparedSource source, ICluster cluster)
    {
        SchemaClashes clashes = new(source, cluster, _report);

        Assert.Equal(ids is null ? null : $"its schema ids {ids} mean other schemas here", clashes.Find(Orders)?.Split(", so ")[0]);
        Assert.Equal(ids is null, clashes.Accepts(Orders, "restored"));
    }
}
