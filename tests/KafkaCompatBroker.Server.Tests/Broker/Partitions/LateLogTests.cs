using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.Tests;
using KafkaCompatBroker.Storage.Files;
using KafkaCompatBroker.Tiering.Tests;

namespace KafkaCompatBroker.Broker.Tests.Partitions;

/// <summary>A short fault delays the log of a new topic. Afterwards all that needs the log works, with no further metadata.</summary>
[Trait("Group", "Slow")]
public sealed class LateLogTests : IDisposable
{
    private const string Schemas = "_schemas", Tiered = "tiered", Plain = "plain";

    private readonly TestStore _store = new();
    private readonly ManualResetEventSlim _diskIsBack = new();

    public enum Fault
    {
        Full,
        Paused,
    }

    public static TheoryData<string, Fault> Cases()
    {
        TheoryData<string, Fault> cases = [];
        string[] topics =
        [
            TopicName.GroupMetadata, TopicName.TransactionState, TopicName.ShareGroupState, RemoteLogRecords.Topic, Schemas, Tiered, Plain,
        ];
        foreach (string topic in topics) Array.ForEach(Enum.GetValues<Fault>(), fault => cases.Add(topic, fault));
        return cases;
    }

    public void Dispose()
    {
        _diskIsBack.Dispose();
        _store.Dispose();
    }

    [Theory]
    [MemberData(nameof(Cases))]
    public async Task A_topic_that_was_created_during_a_fault_works_after_it(string topic, Fault fault)
    {
        // With a single directory for data, the controller would assign it by itself.
        string directories = topic == Plain ? "{directory}/data,{directory}/second" : "{directory}/data";
        await using TestBroker broker = await TestBroker.StartAsync(_store.PropertiesWith(
            RegistryCaller.Listener, ("log.dirs", directories), ("metadata.log.dir", "{directory}/metadata"),
            ("rlmm.config.remote.log.metadata.topic.num.partitions", "1")));
        using TestClient client = await broker.ConnectAsync();
        TestPartition tiered = new(broker);
        Uuid shared = await broker.CreateTopicAsync("orders");
        if (topic == Tiered) await broker.CreateTopicAsync(RemoteLogRecords.Topic);

        await BeginAsync(fault, broker);
        try
        {
            string policy = topic == RemoteLogRecords.Topic ? "delete" : "compact";
            if (topic != Tiered) await broker.CreateTopicAsync(topic, 1, ("cleanup.policy", policy));
            if (topic is Tiered or RemoteLogRecords.Topic) await tiered.CreateAsync();
            ListOffsetsResponse listed = await client.CallAsync(TestRequests.ListOffset(topic, 0), 7);
            Assert.Equal(ErrorCode.KafkaStorageError, listed.Topics[0].Partitions[0].ErrorCode);
        }
        finally
        {
            _diskIsBack.Set();
        }

        await UntilAsync(
            () => client.CallAsync(TestRequests.ListOffset(topic, 0), 7),
            static listed => listed.Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
        await (topic switch
        {
            TopicName.GroupMetadata => broker.CommitAsync("g", 1),
            TopicName.TransactionState => UntilAsync(
                () => client.CallAsync(new InitProducerIdRequest { TransactionalId = "t", TransactionTimeoutMs = 60_000 }, 4),
                static response => response.ErrorCode == ErrorCode.None),
            TopicName.ShareGroupState => UntilAsync(
                () => client.CallAsync(
                    new InitializeShareGroupStateRequest { GroupId = "g", Topics = [new() { TopicId = shared, Partitions = [new()] }] }, 0),
                static response => response.Results[0].Partitions[0].ErrorCode == ErrorCode.None),
            Schemas => RegisterAsync(broker),
            Plain => UntilAsync(
                () => broker.Server.Metadata.Image.Topic(topic)!.Partitions[0].Directories[0] != Uuid.UnassignedDirectory),
            _ => UploadAsync(tiered),
        });
    }

    private static async Task RegisterAsync(TestBroker broker)
    {
        using RegistryCaller registry = new(broker);
        await UntilPassesAsync(async () => Assert.Equal(1, await registry.RegisterAsync("s", "\"int\"")));
    }

    private static async Task UploadAsync(TestPartition tiered)
    {
        await tiered.ProduceAsync(0, 5);
        await tiered.UntilOffsetAsync(TestPartition.EarliestLocal, 4);
    }

    // Appends to open segments are no such calls, so the metadata log keeps working.
    private Task BeginAsync(Fault fault, TestBroker broker)
    {
        broker.Server.Supervisor.Injector = point =>
        {
            if (point != "before a file call" || _diskIsBack.IsSet) return;
            if (fault == Fault.Full) throw new DiskFullException("any file");
            _diskIsBack.Wait();
        };

        // The broker trusts its last probe of the disk for 50 ms, and would meanwhile wait for the creation instead of delaying it.
        return Task.Delay(200);
    }
}
