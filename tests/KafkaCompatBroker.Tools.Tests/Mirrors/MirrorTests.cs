using System.Text;
using System.Text.RegularExpressions;
using Confluent.Kafka;

namespace KafkaCompatBroker.Tools.Tests.Mirrors;

public sealed class MirrorTests : IAsyncLifetime
{
    private readonly ScratchDirectory _files = new();
    private readonly (int Old, int New) _registryPorts = (Ports.Next(), Ports.Next());
    private CopiedCluster _old = null!;
    private CopiedCluster _new = null!;

    public async Task InitializeAsync()
    {
        _old = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, .. Registry(_registryPorts.Old)]);
        _new = await CopiedCluster.StartAsync([.. CopiedCluster.Authorizer, .. Registry(_registryPorts.New)]);
        await _old.Node.CreateTopicAsync("orders");

        static string[] Registry(int port) =>
            [$"schema.registry.listeners=http://127.0.0.1:{port}", "schema.registry.login.required=false"];
    }

    public async Task DisposeAsync()
    {
        await _old.DisposeAsync();
        await _new.DisposeAsync();
        _files.Dispose();
    }

    [Fact]
    public async Task A_promoted_mirror_has_the_records_the_offsets_and_the_acls_of_the_source()
    {
        string source = Source("acls.principals=User:ann");
        await _old.WriteTransactionsAsync("orders");
        await _old.RunAsync("acls --add --allow-principal User:ann --allow-principal User:bob --operation Read --topic other");
        await using ToolRun mirror = new(_new.Line($"mirror run {source}"));
        await _new.UntilShownAsync("get-offsets --topic orders", "orders:0:6");
        await Assert.ThrowsAsync<ProduceException<string, string>>(() => _new.WriteAsync("orders", "too early"));
        await _old.RunAsync("topics --alter --topic orders --partitions 2");
        await _old.WriteAsync("orders", "last");
        await _old.CommitAsync("shop", "orders", 4);

        await _new.RunAsync($"mirror promote {source}");
        await _new.WriteAsync("orders", "here");

        Assert.Equal("0=first 4=second 6=last 7=here", _new.Read("orders"));
        Assert.Equal(4, _new.Committed("shop", "orders"));
        Assert.Equal(2, (await _new.RunAsync("get-offsets --topic orders")).Lines.Count);
        Assert.Equal(["User:ann"], Regex.Matches((await _new.RunAsync("acls --list")).Output, @"User:\w+").Select(match => match.Value));
        await UntilAsync(() => mirror.Output.Contains("have been promoted or stopped", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Promote_waits_for_an_open_transaction_and_stop_aborts_it()
    {
        using IProducer<string, string> producer = _old.Producer("open");
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = "open" });
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");

        await _new.FailsAsync($"mirror promote {Source()} --timeout 0", "a transaction is open in orders-0");
        CommandResult stopped = await _new.RunAsync("mirror stop --topics .*");
        await _new.WriteAsync("orders", "here");

        Assert.Contains("open at offset 0 is aborted", stopped.Output);
        Assert.Equal("2=here", _new.Read("orders"));
    }

    [Fact]
    public async Task A_topic_that_the_source_replaced_keeps_its_records_until_it_is_recovered()
    {
        await _old.WriteAsync("orders", "lost");
        await MirrorUntilAsync("get-offsets --topic orders", "orders:0:1");
        await _old.RunAsync("topics --delete --topic orders");
        await _old.Node.CreateTopicAsync("orders");
        await _old.WriteAsync("orders", "other", "more");

        await MirrorUntilAsync("mirror describe", "created again");
        await _new.FailsAsync($"mirror promote {Source()}", "Nothing was promoted");
        await _new.FailsAsync($"mirror run {Source()} --recover orders", "orders was not deleted");
        Assert.Equal("0=lost", _new.Read("orders"));

        await using ToolRun recovery = new(_new.Line($"mirror run {Source()} --recover orders"), input: "orders\n");
        await _new.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        Assert.Equal("0=other 1=more", _new.Read("orders"));
    }

    [Fact]
    public async Task A_failed_topic_holds_back_the_groups_of_other_topics_until_it_is_left_out()
    {
        await _old.Node.CreateTopicAsync("invoices");
        await _old.WriteAsync("invoices", "first");
        await MirrorUntilAsync("get-offsets --topic invoices", "invoices:0:1");
        await _old.RunAsync("topics --delete --topic invoices");
        await _old.Node.CreateTopicAsync("invoices");
        await _old.WriteAsync("orders", "billed");
        await _old.CommitAsync("billing", "orders", 1);

        await MirrorUntilAsync("mirror describe", "held back: billing");
        Assert.Equal(-1, _new.Committed("billing", "orders"));

        await using ToolRun mirror = new(_new.Line($"mirror run {Source("topics.exclude=_.*,invoices")}"));
        await UntilAsync(() => _new.Committed("billing", "orders") == 1);
    }

    [Fact]
    public async Task A_topic_without_a_mirror_holds_back_offsets_and_log_starts_and_the_offsets_do_not_expire()
    {
        await _old.WriteAsync("orders", "billed", "purged");
        await _old.CommitAsync("billing", "orders", 1);
        await MirrorUntilAsync("consumer-groups --list", "billing");
        await _new.UntilShownAsync("get-offsets --topic __consumer_offsets", ":0:1");
        await Task.WhenAll(_old.Node.CreateTopicAsync("invoices"), _new.Node.CreateTopicAsync("invoices"));
        await _old.CommitAsync("billing", "orders", 2);
        string purge = _files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":2}]}""");
        await _old.RunAsync($"delete-records --offset-json-file {purge}");
        await _old.WriteAsync("orders", "later");

        await MirrorUntilAsync("mirror describe", "No mirror was made of: invoices");

        Assert.Equal((1, "0=billed 1=purged 2=later"), (_new.Committed("billing", "orders"), _new.Read("orders")));
        await _new.UntilShownAsync("get-offsets --topic __consumer_offsets", ":0:2");
        await using ToolRun mirror = new(_new.Line($"mirror run {Source("topics.exclude=_.*,invoices")}"));
        await _new.UntilShownAsync("get-offsets --topic orders --time earliest", "orders:0:2");
    }

    [Fact]
    public async Task A_topic_that_exists_is_neither_mirrored_nor_deleted()
    {
        await _new.Node.CreateTopicAsync("orders");

        await _new.FailsAsync($"mirror run {Source()}", "exists here and is no copy of this source");
        await _new.FailsAsync($"mirror run {Source()} --recover orders --force", "is not deleted");
        await _old.FailsAsync($"mirror run {Source()}", "have the same id");
    }

    [Fact]
    public async Task A_registry_without_a_topic_is_imported_with_its_ids()
    {
        using HttpClient old = new() { BaseAddress = new($"http://127.0.0.1:{_registryPorts.Old}") };
        using HttpClient here = new() { BaseAddress = new($"http://127.0.0.1:{_registryPorts.New}") };
        await SendAsync(HttpMethod.Post, "/subjects/z-value/versions", """{"schema":"\"int\""}""");
        await SendAsync(HttpMethod.Post, "/subjects/z-value/versions", """{"schema":"\"long\""}""");
        await SendAsync(HttpMethod.Post, "/subjects/a%2Fb/versions", """{"schema":"\"string\""}""");
        await SendAsync(HttpMethod.Put, "/config/z-value", """{"compatibility":"FULL"}""");
        await SendAsync(HttpMethod.Delete, "/subjects/z-value/versions/1", "");
        string source = Source($"schema.registry.url={old.BaseAddress}\ntopics.exclude=_.*");
        string config = _files.Write("new.properties", $"schema.registry.url={here.BaseAddress}");

        await using ToolRun mirror = new(_new.Line($"mirror run {source} --command-config {config}"));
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
    public async Task A_retention_of_its_own_outlives_the_command_that_set_it()
    {
        await _old.WriteAsync("orders", "old", "new");
        await using (ToolRun mirror = new(_new.Line($"mirror run {Source()} --config retention.ms=-1")))
        {
            await _new.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        }

        string plan = _files.Write("delete.json", """{"partitions":[{"topic":"orders","partition":0,"offset":1}]}""");
        await _old.RunAsync($"delete-records --offset-json-file {plan}");
        await _old.CommitAsync("shop", "orders", 1);
        await _new.CommitAsync("shop", "orders", 2);
        await _new.FailsAsync($"mirror promote {Source()} --topics ordres", "ordres of --topics is no mirror");
        await _new.FailsAsync($"mirror promote {Source()}", "goes on at offset 2, and has 1 at the source");
        CommandResult promoted = await _new.RunAsync($"mirror promote {Source("groups.exclude=shop")}");

        Assert.Equal("0=old 1=new", _new.Read("orders"));
        Assert.Contains("retention.ms=-1", (await _new.RunAsync("topics --describe --topic orders")).Output);
        Assert.Contains("retention.ms is -1 here, and 604800000 at the source", promoted.Errors);
    }

    [Fact]
    public async Task A_group_whose_offsets_cannot_be_set_holds_back_the_log_start()
    {
        await _old.WriteAsync("orders", "billed", "purged");
        await _old.CommitAsync("billing", "orders", 1);
        await MirrorUntilAsync("consumer-groups --list", "billing");
        await _new.Node.CreateTopicAsync("local");
        await using ToolRun member = new(_new.Line("console-consumer --topic local --group billing"));
        await _new.UntilShownAsync("consumer-groups --describe --group billing --state", "Stable");
        await _old.CommitAsync("billing", "orders", 2);
        string purge = _files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":2}]}""");
        await _old.RunAsync($"delete-records --offset-json-file {purge}");

        await using ToolRun mirror = new(_new.Line($"mirror run {Source()}"));
        await _new.UntilShownAsync("mirror describe", "held back: billing");
        await _old.WriteAsync("orders", "later");
        await _new.UntilShownAsync("get-offsets --topic orders", "orders:0:3");

        Assert.Equal((1, "0=billed 1=purged 2=later"), (_new.Committed("billing", "orders"), _new.Read("orders")));
    }

    [Fact]
    public async Task A_purge_that_took_a_marker_along_neither_stops_the_mirror_nor_its_consumers()
    {
        using IProducer<string, string> producer = _old.Producer("job");
        producer.BeginTransaction();
        await producer.ProduceAsync("orders", new() { Value = "purged" });
        await MirrorUntilAsync("mirror describe", " ago");
        producer.CommitTransaction(CopiedCluster.Patience);
        await _old.UntilShownAsync("get-offsets --topic orders", "orders:0:2");
        await _old.WriteAsync("orders", "missed", "kept");
        string purge = _files.Write("purge.json", """{"partitions":[{"topic":"orders","partition":0,"offset":3}]}""");
        await _old.RunAsync($"delete-records --offset-json-file {purge}");

        await MirrorUntilAsync("get-offsets --topic orders --time earliest", "orders:0:3");

        Assert.Equal("3=kept", _new.Read("orders"));
        Assert.Contains("Nothing is missing", (await _new.RunAsync($"mirror verify {Source()} --records")).Output);
    }

    [Fact]
    public async Task Promote_names_what_the_source_got_after_a_topic_was_stopped()
    {
        await MirrorUntilAsync("mirror describe", " ago");
        await _new.RunAsync("mirror stop --topics .*");
        await _new.RunAsync($"mirror promote {Source()}");

        await _old.WriteAsync("orders", "late");
        await _new.FailsAsync($"mirror promote {Source()}", "only at the source");
        await _new.WriteAsync("orders", "here");
        await _new.FailsAsync($"mirror promote {Source()}", "another record at offset 0");
    }

    [Theory]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task Promote_waits_for_a_member_that_has_never_committed(string protocol)
    {
        await using ToolRun member = new(_old.Line(
            "console-consumer --topic orders --group shop --command-property enable.auto.commit=false "
            + $"--command-property group.protocol={protocol}"));
        await _old.UntilShownAsync("consumer-groups --describe --group shop", "orders");
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.FailsAsync($"mirror promote {Source()} --timeout 0", "these groups have members: shop");
    }

    [Fact]
    public async Task A_new_topic_with_the_name_of_a_stopped_one_holds_back_the_cut()
    {
        await _old.Node.CreateTopicAsync("invoices");
        await MirrorUntilAsync("mirror describe --topics invoices", " ago");
        await _new.RunAsync("mirror stop --topics invoices");
        await _old.RunAsync("topics --delete --topic invoices");
        await _old.Node.CreateTopicAsync("invoices");
        await _old.CommitAsync("billing", "orders", 0);

        await MirrorUntilAsync("mirror describe", "held back: billing");

        Assert.Equal(-1, _new.Committed("billing", "orders"));
        await _new.FailsAsync($"mirror promote {Source()}", "Delete that at the source");
    }

    [Fact]
    public async Task Promoting_some_topics_renews_their_offsets_and_throttles_no_other_mirror()
    {
        await _old.Node.CreateTopicAsync("invoices");
        await _old.RunAsync("configs --alter --entity-type users --entity-default --add-config producer_byte_rate=1000");
        await _old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.RunAsync($"mirror promote {Source()} --topics orders");

        Assert.Equal(["__consumer_offsets:0:2"], (await _new.RunAsync("get-offsets --topic __consumer_offsets")).Lines);
        Assert.Empty((await _new.RunAsync("configs --describe --entity-type users --entity-default")).Lines);
    }

    [Fact]
    public async Task Verify_reports_an_acl_that_is_not_copied_and_promote_refuses_a_topic_that_is_open_only_here()
    {
        await _old.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await MirrorUntilAsync("mirror describe", " ago");

        await _old.RunAsync("acls --add --allow-principal User:ann --operation Read --group shop");
        string source = Source("acls.principals=User:ann");

        await _new.FailsAsync($"mirror verify {source}", "has not added these ACLs");
        await _new.FailsAsync($"mirror promote {source}", "none here, where everybody may use them");
    }

    [Fact]
    public async Task A_topic_without_acls_is_promoted_where_that_closes_it()
    {
        await _new.DisposeAsync();
        _new = await CopiedCluster.StartAsync(
            CopiedCluster.Authorizer[0], "allow.everyone.if.no.acl.found=false", "super.users=User:ANONYMOUS");
        await _old.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic orders");
        await MirrorUntilAsync("mirror describe", " ago");

        Assert.Contains("and none here: orders", (await _new.RunAsync($"mirror promote {Source("acls.principals=User:ann")}")).Errors);
    }

    [Fact]
    public async Task A_topic_stays_closed_when_the_mirror_removes_its_last_acl()
    {
        await _old.RunAsync("acls --add --allow-principal User:bob --operation Read --topic pay");
        await _new.RunAsync("acls --add --allow-principal User:ann --operation Read --topic pay --resource-pattern-type prefixed");
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.RunAsync($"mirror promote {Source("acls.principals=User:ann")}");

        Assert.Equal(
            ["Nobody:placeholder"], Regex.Matches((await _new.RunAsync("acls --list")).Output, @"\w+:\w+").Select(match => match.Value));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_topic_that_loses_its_last_acl_is_open_only_if_it_is_open_at_the_source(bool isSourceOpen)
    {
        await _old.DisposeAsync();
        _old = await CopiedCluster.StartAsync(
            CopiedCluster.Authorizer[0], $"allow.everyone.if.no.acl.found={isSourceOpen}", "super.users=User:ANONYMOUS");
        await _old.Node.CreateTopicAsync("orders");
        await _new.RunAsync("acls --add --allow-principal User:ann --operation Read --topic pay --resource-pattern-type prefixed");
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.RunAsync($"mirror promote {Source("acls.principals=User:ann")}");

        Assert.Equal(
            isSourceOpen ? [] : ["Nobody:placeholder"],
            Regex.Matches((await _new.RunAsync("acls --list")).Output, @"\w+:\w+").Select(match => match.Value));
    }

    [Fact]
    public async Task A_topic_that_was_created_here_keeps_its_rights()
    {
        await _new.Node.CreateTopicAsync("local");
        await _new.RunAsync("acls --add --allow-principal User:ANONYMOUS --operation All --topic loc --resource-pattern-type prefixed");
        await _new.RunAsync("acls --add --allow-principal User:ann --operation Read --topic local --topic planned");
        await _new.RunAsync("acls --add --deny-principal User:bob --operation Read --topic local --topic planned");
        await _new.RunAsync("acls --add --deny-principal User:bob --operation Read --topic secret- --resource-pattern-type prefixed");
        string before = (await _new.RunAsync("acls --list")).Output;
        await _old.RunAsync("acls --add --deny-principal User:ann --operation Read --topic local");
        await _old.RunAsync("acls --add --allow-principal User:eve --operation Read --topic local --topic __excluded");
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.RunAsync($"mirror promote {Source("acls.principals=.*")}");

        Assert.Equal(before, (await _new.RunAsync("acls --list")).Output);
    }

    [Fact]
    public async Task A_topic_that_needs_a_new_copy_fails_no_comparison_of_another()
    {
        await _old.Node.CreateTopicAsync("scratch");
        await _old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await _old.RunAsync("topics --delete --topic scratch");
        await _old.Node.CreateTopicAsync("scratch");
        await MirrorUntilAsync("mirror describe", "held back");

        await _new.RunAsync($"mirror verify {Source()} --topics orders");
        await _new.FailsAsync($"mirror verify {Source()}", "--recover");
    }

    [Fact]
    public async Task Verify_sums_up_what_differs_in_a_healthy_mirror_without_a_warning()
    {
        await _new.RunAsync("configs --alter --entity-type brokers --entity-default --add-config log.cleaner.min.compaction.lag.ms=5");
        await _old.Node.CreateTopicAsync("invoices");
        await _old.WriteAsync("orders", "billed");
        await _old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await _old.CommitAsync("billing", "orders", 1);

        CommandResult verified = await _new.RunAsync($"mirror verify {Source()} --topics invoices,orders");

        Assert.Empty(verified.Errors);
        Assert.Contains("min.compaction.lag.ms is 5 here, and 0 at the source: invoices, orders", verified.Lines);
    }

    [Fact]
    public async Task Promote_refuses_a_reader_who_is_in_a_group_only_here()
    {
        const string List = "configs --alter --entity-type brokers --entity-default --add-config acl.group.shop=";
        await _old.RunAsync("acls --add --allow-principal User:ANONYMOUS --allow-principal Group:shop --operation All --topic orders");
        await _old.RunAsync($"{List}User:ann;User:bob");
        await _new.RunAsync($"{List}User:ann;User:eve");
        await MirrorUntilAsync("mirror describe", " ago");

        await _new.FailsAsync($"mirror promote {Source("acls.principals=.*")}", "User:eve is listed in Group:shop only here");
        await _new.RunAsync($"{List}User:ann");
        await _new.RunAsync($"mirror promote {Source("acls.principals=.*")}");
    }

    [Fact]
    public async Task Promote_refuses_a_group_whose_members_here_keep_its_last_offsets_out()
    {
        await _old.WriteAsync("orders", "billed");
        await _old.CommitAsync("billing", "orders", 0);
        await MirrorUntilAsync("mirror describe", " ago");
        await _old.CommitAsync("billing", "orders", 1);
        await _new.Node.CreateTopicAsync("local");
        using IConsumer<string, string> member =
            new ConsumerBuilder<string, string>(new ConsumerConfig { BootstrapServers = _new.Servers, GroupId = "billing" }).Build();
        member.Subscribe("local");
        await _new.UntilShownAsync("consumer-groups --describe --group billing --state", "Stable");

        await _new.FailsAsync($"mirror promote {Source()}", "Stop its members here");
        member.Close();
        await _new.RunAsync($"mirror promote {Source()}");

        Assert.Equal(1, _new.Committed("billing", "orders"));
    }

    private async Task MirrorUntilAsync(string line, string text)
    {
        await using ToolRun mirror = new(_new.Line($"mirror run {Source()}"));
        await _new.UntilShownAsync(line, text);
    }

    private string Source(string more = "") => $"--source {_files.Write("old.properties", $"bootstrap.servers={_old.Servers}\n{more}")}";
}
