using System.Collections.Concurrent;
using System.Text;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client.Peers;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Records;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Registry.State;
using static KafkaCompatBroker.Registry.Tests.RegistryCaller;

namespace KafkaCompatBroker.Registry.Tests;

public sealed class TopicTests
{
    private const string Key = """{"keytype":"SCHEMA","subject":"s","version":1,"magic":1}""";
    private const string OtherSpelling = """{"subject":"s","version":1,"magic":1,"keytype":"SCHEMA"}""";
    private const string Value = """{"subject":"s","version":1,"id":7,"schema":"{\"type\":\"int\"}","deleted":false,"md5":"AA=="}""";

    [Fact]
    public async Task Records_are_written_in_the_form_of_Confluents_registry()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await registry.RegisterAsync("s", "\"int\"");
        await registry.ReadAsync("PUT /config", new { compatibility = "FULL" });
        await registry.ReadAsync("PUT /mode/s", new { mode = "READWRITE" });
        await registry.ReadAsync("DELETE /subjects/s");
        Assert.Equal(
            [
                (Key, """{"subject":"s","version":1,"id":1,"schema":"\"int\"","deleted":false}"""),
                ("""{"keytype":"CONFIG","subject":null,"magic":0}""", """{"compatibilityLevel":"FULL"}"""),
                ("""{"keytype":"MODE","subject":"s","magic":0}""", """{"subject":"s","mode":"READWRITE"}"""),
                ("""{"keytype":"DELETE_SUBJECT","subject":"s","magic":0}""", """{"subject":"s","version":1}"""),
                ("""{"keytype":"MODE","subject":"s","magic":0}""", null),
            ],
            await registry.FetchAsync());
    }

    [Fact]
    public async Task While_the_topic_is_being_copied_the_registry_follows_it_and_only_reads()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        using TestClient mirror = await broker.ConnectAsync();
        Uuid id = await mirror.CreateMirrorAsync("_schemas", 1, ("cleanup.policy", "compact"));
        await registry.ExpectAsync("[]", "GET /subjects");
        RecordBatchBuilder batch = new(new RecordBatchOptions { BaseOffset = 40 });
        batch.Append(Batches.TimestampMs, Encoding.UTF8.GetBytes(Key), Encoding.UTF8.GetBytes(Value));
        await mirror.AppendMirroredAsync(id, 0, batch.Build());

        Assert.Equal(7, await registry.RegisterAsync("s", "\"int\""));
        (int status, string body) = await registry.SendAsync("POST /subjects/other/versions", new { schema = "\"long\"" });
        Assert.Equal(422, status);
        Assert.Contains("This registry only reads. Topic _schemas is being copied", body, StringComparison.Ordinal);

        await mirror.StopMirrorAsync("_schemas", id);
        Assert.Equal(8, await registry.RegisterAsync("other", "\"long\""));
    }

    [Fact]
    public async Task Another_registrys_data_is_served_and_after_compaction_no_deleted_schema_or_id_comes_back()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await broker.CreateTopicAsync("_schemas", 1, ("cleanup.policy", "compact"));
        await registry.ProduceAsync(Key, Value);
        await registry.ProduceAsync("not JSON", "at all");
        await registry.ProduceAsync("""{"keytype":"ASSOC","magic":0}""", "{}");
        await registry.ProduceAsync(OtherSpelling, Value);
        Assert.Equal(7, await registry.RegisterAsync("s", "\"int\""));
        await registry.ExpectAsync("1", "DELETE /subjects/s/versions/1");
        Assert.Equal((OtherSpelling, Value.Replace("false", "true", StringComparison.Ordinal)), (await registry.FetchAsync())[^1]);
        await registry.ExpectAsync("1", "DELETE /subjects/s/versions/1?permanent=true");

        // What compaction leaves: the last record of each key, unless it is a tombstone.
        await using TestBroker compacted = await TestBroker.StartAsync(Properties());
        using RegistryCaller after = new(compacted);
        await compacted.CreateTopicAsync("_schemas", 1, ("cleanup.policy", "compact"));
        foreach ((string key, string? value) in (await registry.FetchAsync()).AsEnumerable().Reverse()
            .DistinctBy(static record => record.Key).Reverse())
        {
            if (value is not null) await after.ProduceAsync(key, value);
        }

        await after.ExpectAsync("[]", "GET /subjects?deleted=true");
        Assert.Equal(8, await after.RegisterAsync("t", "\"long\""));
    }

    [Fact]
    public async Task A_record_that_redefines_an_id_is_reported_and_not_obeyed_even_after_a_restart()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties(("http.listener", "127.0.0.1:0")));
        using RegistryCaller registry = new(broker);
        await registry.RegisterAsync("s", "\"int\"");
        await registry.ProduceAsync(Key, """{"id":1,"schema":"\"string\""}""");

        await registry.ExpectAsync("\"int\"", "GET /subjects/s/versions/1/schema");
        await registry.ExpectAsync("\"int\"", "GET /schemas/ids/1/schema");
        string metrics = await registry.Http.GetStringAsync($"http://{broker.Server.HttpEndpoint}/metrics");
        Assert.Matches(@"kafka_schema_registry_bad_records(\{.*\})? 1", metrics);
        await Eventually.UntilAsync(async () => (await registry.FetchAsync()).Count == 3);

        await broker.RestartAsync();
        using RegistryCaller restarted = new(broker);
        await restarted.ExpectAsync("\"int\"", "GET /subjects/s/versions/1/schema");
        Assert.Equal(3, (await restarted.FetchAsync()).Count);
    }

    [Fact]
    public void Brokers_agree_on_versions_and_ids_wherever_compaction_overtakes_them()
    {
        for (int seed = 0; seed < 300; seed++)
        {
            Random random = new(seed);
            StoreRecord[] log = [.. Enumerable.Range(0, 8).Select(_ => RandomRecord(random))];
            int read = random.Next(log.Length);
            IEnumerable<StoreRecord> compacted = log[read..].AsEnumerable().Reverse()
                .DistinctBy(static record => Convert.ToHexString(record.Key)).Reverse();
            Assert.Equal((seed, Served(log)), (seed, Served(log[..read].Concat(compacted))));
        }

        static StoreRecord RandomRecord(Random random)
        {
            SchemaContent content = new(new("AVRO", $"text {random.Next(3)}", []), null, null);
            StoredSchema version = new($"s{random.Next(3)}", 1, random.Next(1, 3), content) { IsDeleted = random.Next(2) == 0 };
            return new(RecordKey.Of(version).ToBytes(), random.Next(4) == 0 ? null : version.ToRecordValue().Bytes());
        }

        static string Served(IEnumerable<StoreRecord> records)
        {
            RegistryState state = records.Aggregate(RegistryState.Empty, static (before, record) => before.Apply(record, []));
            SchemaIds ids = state.IdsOf(SubjectName.DefaultContext);
            return string.Join(' ', state.AllVersions(includesDeleted: true).Append(ids.Find(1)).Append(ids.Find(2))
                .Select(static version => version?.ToRecordValue().Text()));
        }
    }

    [Fact]
    public async Task A_topic_that_is_not_compacted_is_refused_with_the_command_that_repairs_it()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties());
        using RegistryCaller registry = new(broker);
        await broker.CreateTopicAsync("_schemas", 1, ("cleanup.policy", "delete"));
        (int status, string body) = await registry.SendAsync("POST /subjects/s/versions", new { schema = "\"int\"" });
        Assert.Equal(500, status);
        Assert.Contains("--add-config cleanup.policy=compact", body, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0)]
    [InlineData(2)]
    public async Task Only_a_record_of_a_registry_keeps_the_topic_of_a_client_from_being_adopted(int partition)
    {
        foreach ((string key, string expected) in ((string, string)[])[("junk", """{"id":1}"""), (Key, "500 50001")])
        {
            await using TestBroker broker = await TestBroker.StartAsync(Properties());
            using RegistryCaller registry = new(broker);
            await broker.CreateTopicAsync("_schemas", partitions: 3);
            await registry.ProduceAsync(key, Value, partition: partition);
            await registry.ExpectAsync(expected, "POST /subjects/t/versions", new { schema = "\"long\"" });
        }
    }

    [Fact]
    public async Task A_conditional_append_succeeds_only_at_the_end_of_the_log_and_only_with_its_client_id()
    {
        await using TestBroker broker = await TestBroker.StartAsync();
        using RegistryCaller registry = new(broker);
        await broker.CreateTopicAsync("_schemas");
        Assert.Equal(ErrorCode.None, await registry.ProduceAsync("a", "", endOffset: 0));
        Assert.Equal(ConditionalAppend.Conflict, await registry.ProduceAsync("b", "", endOffset: 0));
        Assert.Equal(ConditionalAppend.Conflict, await registry.ProduceAsync("c", "", endOffset: 2));
        Assert.Equal(ErrorCode.InvalidRecord, await registry.ProduceAsync("d", "", endOffset: 1, clientId: "other"));
        Assert.Equal(ErrorCode.None, await registry.ProduceAsync("e", "", endOffset: 1));
        Assert.Equal(["a", "e"], (await registry.FetchAsync()).Select(static record => record.Key));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Beside_another_registry_this_one_only_reads_until_that_has_left()
    {
        await using TestBroker broker = await TestBroker.StartAsync(Properties(
            ("offsets.topic.num.partitions", "1"), ("offsets.topic.replication.factor", "1"), ("group.initial.rebalance.delay.ms", "0")));
        using RegistryCaller registry = new(broker);
        await registry.RegisterAsync("s", "\"int\"");
        using TestClient peer = await broker.ConnectAsync();
        const string Group = "schema-registry";
        JoinGroupRequest join = new()
        {
            GroupId = Group,
            SessionTimeoutMs = 600_000,
            RebalanceTimeoutMs = 600_000,
            ProtocolType = "sr",
            Protocols = [new() { Name = "v0" }],
        };
        JoinGroupResponse joined = await Eventually.UntilAsync(
            async () =>
            {
                await peer.CallAsync(new FindCoordinatorRequest { Key = Group }, 3);
                return await peer.CallAsync(join, 3);
            },
            static response => response.ErrorCode == ErrorCode.None);
        byte[] assignment = """{"error":0,"master_identity":{"host":"peer.invalid","port":8081,"scheme":"https"}}"""u8.ToArray();
        await peer.CallAsync(
            new SyncGroupRequest
            {
                GroupId = Group,
                GenerationId = joined.GenerationId,
                MemberId = joined.MemberId,
                Assignments = [new() { MemberId = joined.MemberId, Assignment = assignment }],
            },
            2);

        Assert.Matches(
            "50004.*https://peer.invalid:8081", (await registry.SendAsync("POST /subjects/t/versions", new { schema = "\"long\"" })).Body);
        Assert.Equal(1, await registry.RegisterAsync("s", "\"int\""));
        Assert.Single(await registry.FetchAsync());
        await peer.CallAsync(new LeaveGroupRequest { GroupId = Group, MemberId = joined.MemberId }, 2);
        Assert.Equal(2, await registry.RegisterAsync("t", "\"long\""));
    }

    [Fact]
    public async Task No_id_is_given_twice_while_all_brokers_register_and_each_is_killed_in_turn()
    {
        await using TestCluster cluster = await TestCluster.StartAsync(3, Properties());
        ConcurrentDictionary<string, int> acknowledged = new();
        using CancellationTokenSource done = new();
        int next = 0;
        Task[] writers = [.. cluster.Brokers.Concat(cluster.Brokers).Select(broker => Task.Run(() => WriteAsync(broker)))];
        try
        {
            foreach (TestBroker victim in cluster.Brokers)
            {
                await ProgressAsync();
                await victim.Server.KillAsync();
                await ProgressAsync();
                await victim.RunAsync();
            }
        }
        finally
        {
            await done.CancelAsync();
            await Task.WhenAll(writers);
        }

        Assert.Equal(acknowledged.Count, acknowledged.Values.Distinct().Count());
        foreach (TestBroker broker in cluster.Brokers)
        {
            using RegistryCaller registry = new(broker);
            Dictionary<string, int> served = (await registry.ReadAsync("GET /schemas")).AsArray()
                .ToDictionary(static schema => (string)schema!["subject"]!, static schema => (int)schema!["id"]!);
            Assert.Empty(acknowledged.Except(served));
            Assert.Equal(served.Count, served.Values.Distinct().Count());
        }

        Task ProgressAsync()
        {
            int wanted = acknowledged.Count + 20;
            return Eventually.UntilAsync(() => acknowledged.Count >= wanted);
        }

        async Task WriteAsync(TestBroker broker)
        {
            using RegistryCaller registry = new(broker);
            while (!done.IsCancellationRequested)
            {
                string name = $"S{Interlocked.Increment(ref next)}";
                try
                {
                    (int status, string body) =
                        await registry.SendAsync($"POST /subjects/{name}/versions", new { schema = AvroRecord(name) });
                    Assert.True(status is 200 or 503, body);
                    if (status == 200) acknowledged[name] = (int)JsonNode.Parse(body)!["id"]!;
                }
                catch (Exception cause) when (cause is HttpRequestException or UriFormatException)
                {
                    // The broker is down.
                    await Task.Delay(10);
                }
            }
        }
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task While_the_topic_has_no_leader_known_schemas_are_served_and_nothing_is_reported_as_missing()
    {
        await using TestCluster cluster =
            await TestCluster.StartAsync(2, Properties(("kafkastore.topic.replication.factor", "1"), ("kafkastore.timeout.ms", "2000")));
        using RegistryCaller first = new(cluster.Brokers[0]);
        await Eventually.UntilAsync(async () =>
            await first.CallAsync("POST /subjects/s/versions", new { schema = "\"int\"" }) == """{"id":1}""");
        TestBroker leader = cluster.Brokers.Single(static broker =>
            Directory.EnumerateDirectories(broker.Directory, "_schemas-0", SearchOption.AllDirectories).Any());
        using RegistryCaller survivor = new(cluster.Brokers.Single(broker => broker != leader));
        await Eventually.UntilAsync(async () => await survivor.CallAsync("GET /subjects") == """["s"]""");

        await leader.Server.KillAsync();
        await Eventually.UntilAsync(async () => await survivor.CallAsync("GET /subjects/s/versions") == "[1]");
        await survivor.ExpectAsync("503 50002", "GET /schemas/ids/2");
    }

    [Fact]
    public void Fuzzed_records_never_stop_the_loading_of_the_topic() => Fuzz.Text(
        [
            $"{Key}\n{Value}",
            Key + "\n" + """{"id":1,"schema":"","references":[{"name":"a","subject":":.c:b","version":1}],"metadata":{"a":[1]}}""",
            """{"keytype":"DELETE_SUBJECT","subject":"s"}""" + "\n" + """{"version":1}""",
            """{"keytype":"CONFIG"}""" + "\n" + """{"compatibilityLevel":"FULL"}""",
            """{"keytype":"NOOP"}""" + "\n" + """{"highestIds":{".":9}}""",
        ],
        static text =>
        {
            byte[][] parts = Array.ConvertAll(text.Split('\n', 2), Encoding.UTF8.GetBytes);
            List<string> problems = [];
            RegistryState state = RegistryState.Empty.Apply(new(Encoding.UTF8.GetBytes(Key), Encoding.UTF8.GetBytes(Value)), problems)
                .Apply(new(parts[0], parts.ElementAtOrDefault(1)), problems);
            Assert.InRange(state.IdsOf(SubjectName.DefaultContext).Highest, 7, int.MaxValue);
            return problems.Count == 0;
        });
}
