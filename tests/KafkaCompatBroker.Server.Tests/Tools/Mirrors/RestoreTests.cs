using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>Restores into the cluster that was backed up, under another name.</summary>
public sealed class RestoreTests : IAsyncLifetime
{
    private readonly ScratchDirectory _store = new();
    private CopiedCluster _cluster = null!;

    private string Backup => $"backup --to {_store.Path}";

    private string Restore => $"restore --from {_store.Path} --topics orders --as copy";

    public async Task InitializeAsync()
    {
        _cluster = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        await _cluster.Node.CreateTopicAsync("orders");
        await _cluster.WriteAsync("orders", "a", "b", "c");
    }

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task One_damaged_batch_costs_that_batch()
    {
        await _cluster.CommitAsync("shop", "orders", 2);
        await _cluster.RunAsync(Backup);
        await DamageMiddleAsync();

        await _cluster.FailsAsync($"{Restore} --skip-groups", "--accept-loss restores");
        await _cluster.FailsAsync($"{Restore} --accept-loss --skip-groups", "the offsets 1 to 1 are lost");
        await _cluster.FailsAsync($"{Restore} --accept-loss --add-groups", "are lost");
        await _cluster.WriteAsync("copy", "here");

        Assert.Equal(("0=a 2=c 3=here", 2), (_cluster.Read("copy"), _cluster.Committed("shop", "copy")));
    }

    [Fact]
    public async Task Offsets_that_were_skipped_are_added_only_where_a_group_has_none()
    {
        await _cluster.CommitAsync("shop", "orders", 1);
        await _cluster.CommitAsync("moved", "orders", 1);
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"{Restore} --skip-groups");
        await _cluster.CommitAsync("moved", "copy", 3);
        Assert.Contains("shop has no offset in copy-0", (await _cluster.RunAsync(Restore)).Errors);
        Assert.Equal(-1, _cluster.Committed("shop", "copy"));

        await _cluster.RunAsync(Backup);
        Assert.Contains("moved keeps its offset 3", (await _cluster.RunAsync($"{Restore} --add-groups")).Errors);

        Assert.Equal((1, 3), (_cluster.Committed("shop", "copy"), _cluster.Committed("moved", "copy")));
    }

    [Fact]
    public async Task A_group_with_members_stops_the_restore_before_it_creates_a_topic()
    {
        await _cluster.CommitAsync("shop", "orders", 1);
        await _cluster.RunAsync(Backup);
        using TestClient member = await _cluster.Node.ConnectAsync();
        ConsumerGroupHeartbeatRequest joining = new()
        {
            GroupId = "shop",
            MemberId = "member",
            RebalanceTimeoutMs = 60_000,
            SubscribedTopicNames = ["orders"],
            TopicPartitions = [],
        };
        Assert.Equal(ErrorCode.None, (await member.CallAsync(joining, 1)).ErrorCode);

        await _cluster.FailsAsync(Restore, "these groups have members");

        Assert.DoesNotContain("copy", (await _cluster.RunAsync("topics --list")).Output);
        await _cluster.RunAsync($"{Restore} --skip-groups");
    }

    [Fact]
    public async Task A_dry_run_names_a_missing_right_to_write()
    {
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation Read --topic copy");

        await _cluster.FailsAsync($"{Restore} --dry-run", "WRITE or CREATE on the topic copy");
    }

    [Fact]
    public async Task Appends_fit_the_limit_of_requests_and_a_larger_batch_names_it()
    {
        Random random = new(1);
        await _cluster.WriteAsync("orders", random.GetHexString(10_000), random.GetHexString(10_000), random.GetHexString(80_000));
        await _cluster.RunAsync(Backup);
        await using CopiedCluster small = await CopiedCluster.StartAsync("socket.request.max.bytes=16000");

        await small.FailsAsync(Restore, "socket.request.max.bytes");

        Assert.Equal(["copy:0:5"], (await small.RunAsync("get-offsets --topic copy")).Lines);
    }

    [Fact]
    public async Task A_pattern_names_the_topics_that_its_point_has_left_out()
    {
        await _cluster.Node.CreateTopicAsync("orders-eu");
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"{Backup} --topics orders-eu");
        await _cluster.RunAsync("topics --delete --topic orders.*");

        await _cluster.FailsAsync($"restore --from {_store.Path} --topics orders.*", "left out orders. --at");
        await _cluster.FailsAsync($"restore --from {_store.Path}", "is newer");
    }

    [Fact]
    public async Task A_topic_that_was_accepted_incomplete_gets_no_offsets_of_the_point()
    {
        await _cluster.CommitAsync("shop", "orders", 3);
        await _cluster.RunAsync(Backup);
        await DamageMiddleAsync();
        await _cluster.FailsAsync($"{Restore} --skip-groups", "is incomplete");
        Assert.Contains("groups may have no offsets", (await _cluster.RunAsync("mirror stop --topics copy")).Errors);
        await _cluster.WriteAsync("copy", "x", "y", "z");

        // The second flip mends the object.
        await DamageMiddleAsync();
        await _cluster.FailsAsync($"{Restore} --add-groups", "another record at offset 2");

        Assert.Equal(-1, _cluster.Committed("shop", "copy"));
    }

    [Fact]
    public async Task Adding_groups_brings_back_no_acl()
    {
        const string Right = "--allow-principal User:ann --operation Read --topic other";
        await _cluster.RunAsync($"acls --add {Right}");
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"acls --remove --force {Right}");

        await _cluster.RunAsync($"restore --from {_store.Path} --add-groups");

        Assert.DoesNotContain("User:ann", (await _cluster.RunAsync("acls --list")).Output);
    }

    [Fact]
    public async Task Every_backup_names_a_topic_that_has_become_invisible()
    {
        await _cluster.Node.CreateTopicAsync("other");
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync("acls --add --deny-principal User:* --operation Describe --topic orders");

        for (int run = 0; run < 2; run++) await _cluster.FailsAsync(Backup, "orders is no longer listed");
    }

    [Fact]
    public async Task Keep_leaves_a_point_that_it_cannot_read()
    {
        await _cluster.RunAsync(Backup);
        await DamageMiddleAsync("points");

        await _cluster.RunAsync($"{Backup} --keep 0s");

        Assert.Equal(2, Directory.GetFiles(_store["points"]).Length);
    }

    [Fact]
    public async Task A_whole_restore_names_a_topic_whose_records_were_deleted()
    {
        await _cluster.RunAsync(Backup);
        string plan = _store.Write("delete.json", """{"partitions":[{"topic":"orders","partition":0,"offset":3}]}""");
        await _cluster.RunAsync($"delete-records --offset-json-file {plan}");

        await _cluster.FailsAsync($"restore --from {_store.Path}", "has deleted records that the backup has");
        await _cluster.CommitAsync("purger", "orders", 3);
        await _cluster.RunAsync($"restore --from {_store.Path}");
    }

    [Fact]
    public async Task An_incomplete_point_is_restored_only_as_the_operator_chooses()
    {
        await _cluster.Node.CreateTopicAsync("invoices");
        await _cluster.CommitAsync("billing", "orders", 1);
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync("acls --add --deny-principal User:* --operation Describe --topic invoices");
        await _cluster.CommitAsync("billing", "orders", 3);
        await _cluster.FailsAsync(Backup, "no longer listed");
        await _cluster.RunAsync("topics --delete --topic orders");

        await _cluster.FailsAsync($"restore --from {_store.Path}", "takes the newest complete restore point, which is");
        Assert.DoesNotContain("orders", (await _cluster.RunAsync("topics --list")).Lines);
        Assert.Contains("skips that work", (await _cluster.RunAsync(Restore)).Errors);
        await _cluster.FailsAsync($"restore --from {_store.Path} --accept-incomplete", "every group to the start");
        await _cluster.WriteAsync("orders", "here");

        Assert.Equal((3, 0), (_cluster.Committed("billing", "copy"), _cluster.Committed("billing", "orders")));
    }

    [Theory]
    [InlineData("""["files",{"name":"a"}]""", "", 1)]
    [InlineData("""{"schema":null,"payload":["files",null]}""", "", 1)]
    [InlineData("key", "topics.positions=marks", 1)]
    [InlineData("""["a","b"]""", "", 2)]
    public async Task Positions_come_from_the_last_point_in_which_every_topic_is_whole(string key, string properties, int end)
    {
        string backup = $"{Backup} --command-config {_store.Write("backup.properties", properties)}";
        await _cluster.Node.CreateTopicAsync("marks", 1, ("cleanup.policy", "compact"));
        await _cluster.WriteAsync("marks", key);
        await _cluster.RunAsync(backup);
        await _cluster.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation Describe --topic orders");
        await _cluster.WriteAsync("marks", key);
        await _cluster.FailsAsync(backup, "lacks the permission READ");

        await _cluster.RunAsync($"restore --from {_store.Path} --topics marks --as copy");

        Assert.Equal([$"copy:0:{end}"], (await _cluster.RunAsync("get-offsets --topic copy")).Lines);
    }

    [Theory]
    [InlineData("--deny-principal User:ann --operation All --topic orders", "User:ann")]
    [InlineData("--deny-principal User:ann --deny-host 10.0.0.1 --operation Read --topic orders", "User:ann")]
    [InlineData("--allow-principal User:bob --operation Read --topic orders", null)]
    [InlineData("--deny-principal User:ann --operation All --topic orders --topic copy", null)]
    public async Task A_copy_under_another_name_gains_a_reader_only_when_that_is_accepted(string acl, string? reader)
    {
        await _cluster.RunAsync("acls --add --allow-principal User:* --operation All --topic *");
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"acls --add {acl}");

        if (reader is not null)
        {
            await _cluster.FailsAsync(Restore, $"{reader} could read copy");
            Assert.DoesNotContain("copy", (await _cluster.RunAsync("topics --list")).Output);
        }

        await _cluster.RunAsync(reader is null ? Restore : $"{Restore} --accept-readers");
        Assert.Equal("0=a 1=b 2=c", _cluster.Read("copy"));
    }

    [Fact]
    public async Task A_denial_that_only_the_backup_still_has_counts_for_another_name()
    {
        const string Denial = "--deny-principal User:ann --operation All --topic orders";
        await _cluster.RunAsync("acls --add --allow-principal User:* --operation All --topic *");
        await _cluster.RunAsync($"acls --add {Denial}");
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync($"acls --remove --force {Denial}");

        await _cluster.FailsAsync(Restore, "User:ann could read copy");
    }

    [Fact]
    public async Task A_name_without_acls_would_open_the_records_to_everybody()
    {
        await _cluster.RunAsync(Backup);
        await _cluster.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");

        await _cluster.FailsAsync(Restore, "User:* could read copy");
    }

    [Fact]
    public async Task A_time_without_a_zone_is_refused_unless_the_machine_is_in_utc()
    {
        await _cluster.RunAsync(Backup);
        Zoned berlin = new(TimeSpan.FromHours(1));

        await _cluster.FailsAsync($"{Restore} --at 2999-03-01T09:00", "2999-03-01T09:00:00+01:00 for this machine's time, or", berlin);
        await _cluster.FailsAsync($"{Restore} --at 2999-03-01", "2999-03-01T00:00:00Z for UTC", berlin);
        await _cluster.RunAsync($"{Restore} --dry-run --at 2999-03-01T09:00", new Zoned(TimeSpan.Zero));
        await _cluster.RunAsync($"{Restore} --dry-run --at 2999-03-01T09:00Z", berlin);
        await _cluster.RunAsync($"{Restore} --dry-run --at 2999-03-01T09:00-05:00", berlin);
    }

    private async Task DamageMiddleAsync(string folder = "logs")
    {
        string path = Assert.Single(Directory.GetFiles(_store[folder], "*", SearchOption.AllDirectories));
        byte[] bytes = await File.ReadAllBytesAsync(path);
        bytes[bytes.Length / 2] ^= 1;
        await File.WriteAllBytesAsync(path, bytes);
    }

    private sealed class Zoned(TimeSpan offset) : TimeProvider
    {
        public override TimeZoneInfo LocalTimeZone => TimeZoneInfo.CreateCustomTimeZone("test", offset, null, null);
    }
}
