using System.Text;
using System.Text.RegularExpressions;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class MirrorTests : MirroredClusters
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_promoted_mirror_has_the_records_the_offsets_and_the_acls_of_the_source()
    {
        string source = Source("acls.principals=User:ann");
        await Old.WriteTransactionsAsync("orders");
        await Old.RunAsync("acls --add --allow-principal User:ann --allow-principal User:bob --operation Read --topic other");
        await using ToolRun mirror = new(New.Line($"mirror run {source}"));
        await New.UntilShownAsync("get-offsets --topic orders", "orders:0:6");
        await Assert.ThrowsAsync<ProduceException<string, string>>(() => New.WriteAsync("orders", "too early"));
        await Old.RunAsync("topics --alter --topic orders --partitions 2");
        await Old.WriteAsync("orders", "last");
        await Old.CommitAsync("shop", "orders", 4);

        await New.RunAsync($"mirror promote {source}");
        await New.WriteAsync("orders", "here");

        Assert.Equal("0=first 4=second 6=last 7=here", New.Read("orders"));
        Assert.Equal(4, New.Committed("shop", "orders"));
        Assert.Equal(2, (await New.RunAsync("get-offsets --topic orders")).Lines.Count);
        Assert.Equal(["User:ann"], Regex.Matches((await New.RunAsync("acls --list")).Output, @"User:\w+").Select(match => match.Value));
        await UntilAsync(() => mirror.Output.Contains("have been promoted or stopped", StringComparison.Ordinal));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Promote_waits_for_an_open_transaction_and_stop_aborts_it()
    {
        using IProducer<string, string> producer = Old.Producer("open");
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = "open" });
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");

        await New.FailsAsync($"mirror promote {Source()} --timeout 0", "a transaction is open in orders-0");
        CommandResult stopped = await New.RunAsync("mirror stop --topics .*");
        await New.WriteAsync("orders", "here");

        Assert.Contains("open at offset 0 is aborted", stopped.Output);
        Assert.Equal("2=here", New.Read("orders"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_that_the_source_replaced_keeps_its_records_until_it_is_recovered()
    {
        await Old.WriteAsync("orders", "lost");
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");
        await Old.RunAsync("topics --delete --topic orders");
        await Old.Node.CreateTopicAsync("orders");
        await Old.WriteAsync("orders", "other", "more");

        await MirrorUntilAsync("mirror describe", "created again");
        await New.FailsAsync($"mirror promote {Source()}", "Nothing was promoted");
        await New.FailsAsync($"mirror run {Source()} --recover orders", "orders was not deleted");
        Assert.Equal("0=lost", New.Read("orders"));

        await using ToolRun recovery = new(New.Line($"mirror run {Source()} --recover orders"), input: "orders\n");
        await New.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        Assert.Equal("0=other 1=more", New.Read("orders"));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_failed_topic_holds_back_the_groups_of_other_topics_until_it_is_left_out()
    {
        await Old.Node.CreateTopicAsync("invoices");
        await Old.WriteAsync("invoices", "first");
        await MirrorUntilAsync("get-offsets --topic invoices", "invoices:0:1");
        await Old.RunAsync("topics --delete --topic invoices");
        await Old.Node.CreateTopicAsync("invoices");
        await Old.WriteAsync("orders", "billed");
        await Old.CommitAsync("billing", "orders", 1);

        await MirrorUntilAsync("mirror describe", "held back: billing");
        Assert.Equal(-1, New.Committed("billing", "orders"));

        await using ToolRun mirror = new(New.Line($"mirror run {Source("topics.exclude=_.*,invoices")}"));
        await UntilAsync(() => New.Committed("billing", "orders") == 1);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_without_a_mirror_holds_back_offsets_and_log_starts_and_the_offsets_do_not_expire()
    {
        await Old.WriteAsync("orders", "billed", "purged");
        await Old.CommitAsync("billing", "orders", 1);
        await MirrorUntilAsync("consumer-groups --list", "billing");
        await New.UntilShownAsync("get-offsets --topic __consumer_offsets", ":0:1");
        await Task.WhenAll(Old.Node.CreateTopicAsync("invoices"), New.Node.CreateTopicAsync("invoices"));
        await Old.CommitAsync("billing", "orders", 2);
        string purge = Files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":2}]}""");
        await Old.RunAsync($"delete-records --offset-json-file {purge}");
        await Old.WriteAsync("orders", "later");

        await MirrorUntilAsync("mirror describe", "No mirror was made of: invoices");

        Assert.Equal((1, "0=billed 1=purged 2=later"), (New.Committed("billing", "orders"), New.Read("orders")));
        await New.UntilShownAsync("get-offsets --topic __consumer_offsets", ":0:2");
        await using ToolRun mirror = new(New.Line($"mirror run {Source("topics.exclude=_.*,invoices")}"));
        await New.UntilShownAsync("get-offsets --topic orders --time earliest", "orders:0:2");
    }

    [Fact]
    public async Task A_topic_that_exists_is_neither_mirrored_nor_deleted()
    {
        await New.Node.CreateTopicAsync("orders");

        await New.FailsAsync($"mirror run {Source()}", "is no copy of this source. It may have records that the source lacks");
        await New.FailsAsync($"mirror run {Source()} --recover orders --force", "is not deleted");
        await Old.FailsAsync($"mirror run {Source()}", "have the same id");
    }

    [Fact]
    public async Task A_registry_without_a_topic_is_imported_with_its_ids()
    {
        using HttpClient old = new() { BaseAddress = new($"http://127.0.0.1:{RegistryPorts.Old}") };
        using HttpClient here = new() { BaseAddress = new($"http://127.0.0.1:{RegistryPorts.New}") };
        await SendAsync(HttpMethod.Post, "/subjects/z-value/versions", """{"schema":"\"int\""}""");
        await SendAsync(HttpMethod.Post, "/subjects/z-value/versions", """{"schema":"\"long\""}""");
        await SendAsync(HttpMethod.Post, "/subjects/a%2Fb/versions", """{"schema":"\"string\""}""");
        await SendAsync(HttpMethod.Put, "/config/z-value", """{"compatibility":"FULL"}""");
        await SendAsync(HttpMethod.Delete, "/subjects/z-value/versions/1", "");
        string source = Source($"schema.registry.url={old.BaseAddress}\ntopics.exclude=_.*");
        string config = Files.Write("new.properties", $"schema.registry.url={here.BaseAddress}");

        await using ToolRun mirror = new(New.Line($"mirror run {source} --command-config {config}"));
        await UntilAsync(() => mirror.Output.Contains("were copied", StringComparison.Ordinal));

        foreach (string path in (string[])["/schemas/ids/1", "/schemas/ids/3", "/subjects/z-value/versions", "/config/z-value"])
        {
            Assert.Equal(WithoutTime(await old.GetStringAsync(path)), WithoutTime(await here.GetStringAsync(path)));
        }

        Assert.Contains("READWRITE", await here.GetStringAsync("/mode/z-value?defaultToGlobal=true"));

        static string WithoutTime(string json) => Regex.Replace(json, @"""ts"":\d+", "");

        async Task SendAsync(HttpMethod method, string path, string body) =>
            (await old.SendAsync(new(method, path) { Content = new StringContent(body, Encoding.UTF8, "application/json") }))
            .EnsureSuccessStatusCode();
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_retention_of_its_own_outlives_the_command_that_set_it()
    {
        await Old.WriteAsync("orders", "old", "new");
        await using (ToolRun mirror = new(New.Line($"mirror run {Source()} --config retention.ms=-1")))
        {
            await New.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        }

        string plan = Files.Write("delete.json", """{"partitions":[{"topic":"orders","partition":0,"offset":1}]}""");
        await Old.RunAsync($"delete-records --offset-json-file {plan}");
        await Old.CommitAsync("shop", "orders", 1);
        await New.CommitAsync("shop", "orders", 2);
        await New.FailsAsync($"mirror promote {Source()} --topics ordres", "ordres of --topics is no mirror");
        await New.FailsAsync($"mirror promote {Source()}", "continues at offset 2, and has 1 at the source");
        CommandResult promoted = await New.RunAsync($"mirror promote {Source("groups.exclude=shop")}");

        Assert.Equal("0=old 1=new", New.Read("orders"));
        Assert.Contains("retention.ms=-1", (await New.RunAsync("topics --describe --topic orders")).Output);
        Assert.Contains("retention.ms is -1 here, and 604800000 at the source", promoted.Errors);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_group_whose_offsets_cannot_be_set_holds_back_the_log_start()
    {
        await Old.WriteAsync("orders", "billed", "purged");
        await Old.CommitAsync("billing", "orders", 1);
        await MirrorUntilAsync("consumer-groups --list", "billing");
        await New.Node.CreateTopicAsync("local");
        await using ToolRun member = new(New.Line("console-consumer --topic local --group billing"));
        await New.UntilShownAsync("consumer-groups --describe --group billing --state", "Stable");
        await Old.CommitAsync("billing", "orders", 2);
        string purge = Files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":2}]}""");
        await Old.RunAsync($"delete-records --offset-json-file {purge}");

        await using ToolRun mirror = new(New.Line($"mirror run {Source()}"));
        await New.UntilShownAsync("mirror describe", "held back: billing");
        await Old.WriteAsync("orders", "later");
        await New.UntilShownAsync("get-offsets --topic orders", "orders:0:3");

        Assert.Equal((1, "0=billed 1=purged 2=later"), (New.Committed("billing", "orders"), New.Read("orders")));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_purge_that_took_a_marker_along_neither_stops_the_mirror_nor_its_consumers()
    {
        using IProducer<string, string> producer = Old.Producer("job");
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = "purged" });
        await MirrorUntilAsync("mirror describe", " ago");
        producer.CommitTransaction(CopiedCluster.Patience);
        await Old.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        await Old.WriteAsync("orders", "missed", "kept");
        string purge = Files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":3}]}""");
        await Old.RunAsync($"delete-records --offset-json-file {purge}");

        await MirrorUntilAsync("get-offsets --topic orders --time earliest", "orders:0:3");

        Assert.Equal("3=kept", New.Read("orders"));
        Assert.Contains("Nothing is missing", (await New.RunAsync($"mirror verify {Source()} --records")).Output);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Promote_names_what_the_source_got_after_a_topic_was_stopped()
    {
        await MirrorUntilAsync("mirror describe", " ago");
        await New.RunAsync("mirror stop --topics .*");
        await New.RunAsync($"mirror promote {Source()}");

        await Old.WriteAsync("orders", "late");
        await New.FailsAsync($"mirror promote {Source()}", "only at the source");
        await New.WriteAsync("orders", "here");
        await New.FailsAsync($"mirror promote {Source()}", "another record at offset 0");
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task Promote_waits_for_a_member_that_has_never_committed(string protocol)
    {
        await using ToolRun member = new(Old.Line(
            "console-consumer --topic orders --group shop --command-property enable.auto.commit=false "
            + $"--command-property group.protocol={protocol}"));
        await Old.UntilShownAsync("consumer-groups --describe --group shop", "orders");
        await MirrorUntilAsync("mirror describe", " ago");

        await New.FailsAsync($"mirror promote {Source()} --timeout 0", "these groups have members: shop");

        // A rehearsal ends by itself, and makes nothing writable.
        string rehearsal = (await New.RunAsync($"mirror promote {Source()} --dry-run")).Output;
        Assert.Contains("Would wait: at the source, these groups have members: shop", rehearsal);
        Assert.Contains("Would promote", rehearsal);
    }

    [Fact]
    public async Task A_new_topic_with_the_name_of_a_stopped_one_holds_back_the_cut()
    {
        await Old.Node.CreateTopicAsync("invoices");
        await MirrorUntilAsync("mirror describe --topics invoices", " ago");
        await New.RunAsync("mirror stop --topics invoices");
        await Old.RunAsync("topics --delete --topic invoices");
        await Old.Node.CreateTopicAsync("invoices");
        await Old.CommitAsync("billing", "orders", 0);

        await MirrorUntilAsync("mirror describe", "held back: billing");

        Assert.Equal(-1, New.Committed("billing", "orders"));
        await New.FailsAsync($"mirror promote {Source()}", "Each side may have records that the other lacks");
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Promoting_some_topics_renews_their_offsets_and_throttles_no_other_mirror()
    {
        await Old.Node.CreateTopicAsync("invoices");
        await Old.RunAsync("configs --alter --entity-type users --entity-default --add-config producer_byte_rate=1000");
        await Old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");

        await New.RunAsync($"mirror promote {Source()} --topics orders");

        Assert.Equal(["__consumer_offsets:0:2"], (await New.RunAsync("get-offsets --topic __consumer_offsets")).Lines);
        Assert.Empty((await New.RunAsync("configs --describe --entity-type users --entity-default")).Lines);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_topic_that_needs_a_new_copy_fails_no_comparison_of_another()
    {
        await Old.Node.CreateTopicAsync("scratch");
        await Old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await Old.RunAsync("topics --delete --topic scratch");
        await Old.Node.CreateTopicAsync("scratch");
        await MirrorUntilAsync("mirror describe", "held back");

        await New.RunAsync($"mirror verify {Source()} --topics orders");
        await New.FailsAsync($"mirror verify {Source()}", "--recover");
    }

    [Fact]
    public async Task Verify_sums_up_what_differs_in_a_healthy_mirror_without_a_warning()
    {
        await New.RunAsync("configs --alter --entity-type brokers --entity-default --add-config log.cleaner.min.compaction.lag.ms=5");
        await Old.Node.CreateTopicAsync("invoices");
        await Old.WriteAsync("orders", "billed");
        await Old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await Old.CommitAsync("billing", "orders", 1);

        CommandResult verified = await New.RunAsync($"mirror verify {Source()} --topics invoices,orders");

        Assert.Empty(verified.Errors);
        Assert.Contains("min.compaction.lag.ms is 5 here, and 0 at the source: invoices, orders", verified.Lines);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Promote_refuses_a_group_whose_members_here_keep_its_last_offsets_out()
    {
        await Old.WriteAsync("orders", "billed");
        await Old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await Old.CommitAsync("billing", "orders", 1);
        await New.Node.CreateTopicAsync("local");
        using IConsumer<string, string> member =
            new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = New.Servers, GroupId = "billing" }).Build();
        member.Subscribe("local");
        await New.UntilShownAsync("consumer-groups --describe --group billing --state", "Stable");

        await New.FailsAsync($"mirror promote {Source()}", "Stop its members here");
        member.Close();
        await New.RunAsync($"mirror promote {Source()}");

        Assert.Equal(1, New.Committed("billing", "orders"));
    }
}
