namespace KafkaCompatBroker.Tools.Tests.Mirrors;

/// <summary>What becomes of the defaults of a lost cluster.</summary>
public sealed class RestoredDefaultsTests : IAsyncLifetime
{
    private const string Defaults = "--entity-type brokers --entity-default";
    private const string Month = "2592000000";

    private readonly ScratchDirectory _store = new();
    private CopiedCluster _old = null!;
    private CopiedCluster? _new;

    private CopiedCluster New => _new!;

    private string Restore => $"restore --from {_store.Path}";

    public async Task InitializeAsync()
    {
        _old = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        await _old.Node.CreateTopicAsync("orders");
    }

    public async Task DisposeAsync()
    {
        await _old.DisposeAsync();
        if (_new is not null) await _new.DisposeAsync();
        _store.Dispose();
    }

    [Fact]
    public async Task A_topic_follows_a_later_retention_unless_it_had_its_own()
    {
        await _old.Node.CreateTopicAsync("week", 1, ("retention.ms", "604800000"));
        await LoseClusterAsync(oldDefaults: null);

        Assert.DoesNotContain("min.insync.replicas", (await New.RunAsync(Restore)).Output);
        await New.RunAsync($"configs --alter {Defaults} --add-config log.retention.ms={Month}");

        Assert.Contains($" retention.ms={Month}", (await New.RunAsync("configs --describe --all --topic orders")).Output);
        Assert.Equal(("", "retention.ms=604800000"), (await OwnPropertiesAsync("orders"), await OwnPropertiesAsync("week")));
    }

    [Fact]
    public async Task An_empty_cluster_gets_the_dynamic_defaults_but_not_those_on_access_rules_and_replicas()
    {
        string[] withheld = ["acl.group.staff=User:ann", "max.connections.per.ip=99", "min.insync.replicas=2", "policy.all.refuse=delete"];
        await LoseClusterAsync($"log.retention.ms={Month},delete.topic.keep.ms=1000,policy.all.topics=x,{string.Join(',', withheld)}");
        string before = await DefaultsAsync();

        Assert.Contains("Would set", (await New.RunAsync($"{Restore} --dry-run")).Output);
        Assert.Equal(before, await DefaultsAsync());
        CommandResult restored = await New.RunAsync(Restore);

        Assert.Equal($"delete.topic.keep.ms=1000 log.retention.ms={Month} min.insync.replicas=1", await DefaultsAsync());
        Assert.All(withheld, each => Assert.Contains(restored.Lines, line => line.StartsWith("Not restored") && line.Contains(each)));
        Assert.Equal("min.insync.replicas=2", await OwnPropertiesAsync("orders"));
    }

    [Theory]
    [InlineData("log.retention.hours=24", $"retention.ms={Month}")]
    [InlineData("log.retention.hours=720", "")]
    public async Task A_value_in_the_files_stays_and_a_topic_gets_the_old_default_only_if_that_differs(string inFile, string own)
    {
        await LoseClusterAsync($"log.retention.ms={Month}", inFile);

        CommandResult restored = await New.RunAsync(Restore);

        Assert.DoesNotContain("log.retention.ms", await DefaultsAsync());
        Assert.Equal(own, await OwnPropertiesAsync("orders"));
        Assert.Equal(own != "", restored.Errors.Contains($"retention.ms={Month} is set on", StringComparison.Ordinal));
        Assert.Equal(own != "", restored.Output.Contains($"log.retention.ms={Month}", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("topics --create --topic other", "", "has topics")]
    [InlineData("topics --create --topic other", "--operation All --topic other", "has topics")]
    [InlineData("topics --list", "--operation AlterConfigs --cluster", "ALTER_CONFIGS")]
    [InlineData("topics --list", "--operation DescribeConfigs --cluster", "DESCRIBE_CONFIGS")]
    public async Task Defaults_are_only_listed_beside_other_topics_or_without_permission(string command, string denied, string reason)
    {
        await LoseClusterAsync("log.retention.ms=3600000", CopiedCluster.Authorizer);
        await New.RunAsync(command);
        await New.RunAsync("acls --add --allow-principal User:* --operation All --cluster");
        if (denied != "") await New.RunAsync($"acls --add --deny-principal User:* {denied}");

        CommandResult restored = await New.RunAsync(Restore);

        Assert.Contains(restored.Lines, line => line.Contains("log.retention.ms=3600000") && line.Contains(reason));
        Assert.Contains("retention.ms=3600000", await OwnPropertiesAsync("orders"));
        if (denied != "") await New.RunAsync($"acls --remove --force --deny-principal User:* {denied}");
        Assert.DoesNotContain("log.retention.ms", await DefaultsAsync());
    }

    [Fact]
    public async Task Recorded_properties_that_differ_are_listed_without_a_command_and_secrets_by_name()
    {
        await _old.DisposeAsync();
        _old = await CopiedCluster.StartAsync(
            "log.retention.hours=720", "super.users=User:a;User:b", "log.slow.request.ms=7", "ssl.key.password=hunter2");
        await _old.Node.CreateTopicAsync("orders");
        await LoseClusterAsync(
            oldDefaults: null, "log.slow.request.ms=7", "delete.topic.enable=false", "delete.topic.keep.ms=1000", "ssl.protocol=TLSv1.2");

        CommandResult restored = await New.RunAsync(Restore);

        Assert.Contains($"files that differ here: log.retention.ms={Month} super.users=User:a;User:b\n", restored.Output);
        Assert.DoesNotContain("cluster config", restored.Output);
        Assert.Contains("no secrets: the properties ssl.key.password\n", restored.Output);
        Assert.All(
            Directory.GetFiles(_store.Path, "*.json", SearchOption.AllDirectories),
            point => Assert.DoesNotContain("hunter2", File.ReadAllText(point)));
    }

    [Fact]
    public async Task A_topic_gets_its_old_retention_while_a_broker_is_down()
    {
        await _old.RunAsync($"configs --alter {Defaults} --add-config log.retention.ms={Month}");
        await _old.RunAsync($"backup --to {_store.Path}");
        await using TestCluster cluster = await TestCluster.StartAsync(2);
        CopiedCluster restored = new(cluster.Brokers[0]);
        await cluster.Brokers[1].Server.StopAsync();
        await restored.UntilShownAsync("cluster list-endpoints --include-fenced-brokers", " fenced");

        CommandResult result = (await ToolRun.ToEndAsync(restored.Line(Restore))).Succeeded();

        Assert.Contains("Broker 2 is down", result.Output);
        await restored.UntilShownAsync("configs --describe --topic orders", $" retention.ms={Month} ");
    }

    [Fact]
    public async Task A_restore_of_some_topics_or_without_a_property_sets_no_default()
    {
        await LoseClusterAsync("log.retention.ms=3600000");
        string file = _store.Write("restore.properties", "topic.properties.exclude=retention.ms");

        Assert.DoesNotContain("Would set", (await New.RunAsync($"{Restore} --dry-run --topics orders")).Output);
        await New.RunAsync($"{Restore} --command-config {file}");

        Assert.DoesNotContain("retention", $"{await DefaultsAsync()} {await OwnPropertiesAsync("orders")}");
    }

    [Fact]
    public async Task A_default_that_is_refused_holds_no_other_back()
    {
        await LoseClusterAsync($"log.retention.ms={Month}", "log.cleaner.threads=8");
        await _old.RunAsync($"configs --alter {Defaults} --add-config log.cleaner.dedupe.buffer.size=4000000");
        await _old.RunAsync($"backup --to {_store.Path}");

        CommandResult restored = await New.RunAsync(Restore);

        Assert.Contains(restored.Lines, line => line.StartsWith("Not restored") && line.Contains("dedupe.buffer.size=4000000"));
        Assert.Contains($"log.retention.ms={Month}", await DefaultsAsync());
    }

    [Fact]
    public async Task A_backup_of_an_earlier_release_gives_its_topics_the_defaults_as_their_own()
    {
        _new = await CopiedCluster.StartAsync(CopiedCluster.Authorizer);
        string store = Path.Combine(Folders.Repository, "tests/KafkaCompatBroker.Server.Tests/Tools/Mirrors", "format-1");

        CommandResult restored = await New.RunAsync($"restore --from {store}");

        Assert.Contains("does not tell which properties were defaults", restored.Output);
        Assert.Contains("max.message.bytes=1048588", await OwnPropertiesAsync("orders"));
    }

    [Fact]
    public async Task A_store_that_contains_a_newer_store_is_restored_only_by_its_time()
    {
        string older = Directory.CreateDirectory(_store["older"]).FullName;
        string newer = Directory.CreateDirectory(_store["2027"]).FullName;
        await _old.RunAsync($"backup --to {older}");
        await _old.WriteAsync("orders", "a");
        await LoseClusterAsync(oldDefaults: null);
        Assert.Contains("Would copy", (await New.RunAsync($"{Restore} --dry-run")).Output);
        await _old.WriteAsync("orders", "b");
        await _old.RunAsync($"backup --to {newer}", new Later(TimeSpan.FromHours(1)));

        CommandResult refused = await ToolRun.ToEndAsync(New.Line(Restore));

        Assert.Equal(1, refused.ExitCode);
        Assert.Empty((await New.RunAsync("topics --list")).Lines);
        string[] commands = [.. refused.Errors.Split('\n', StringSplitOptions.TrimEntries).Where(line => line.StartsWith("kafka-broker "))];
        Assert.Equal(2, commands.Length);
        await New.RunAsync($"{commands[0]["kafka-broker ".Length..]} --topics orders --as newer");
        await New.RunAsync(commands[1]["kafka-broker ".Length..]);
        Assert.Equal(("0=a 1=b", "0=a"), (New.Read("newer"), New.Read("orders")));
    }

    private async Task LoseClusterAsync(string? oldDefaults, params string[] newProperties)
    {
        if (oldDefaults is not null) await _old.RunAsync($"configs --alter {Defaults} --add-config {oldDefaults}");
        await _old.RunAsync($"backup --to {_store.Path}");
        _new = await CopiedCluster.StartAsync(newProperties);
    }

    private Task<string> DefaultsAsync() => DescribeAsync(Defaults);

    private Task<string> OwnPropertiesAsync(string topic) => DescribeAsync($"--topic {topic}");

    private async Task<string> DescribeAsync(string entity) => string.Join(
        ' ', (await New.RunAsync($"configs --describe {entity}")).Lines.Skip(1).Select(line => line.Trim().Split(' ')[0]).Order());
}
