using System.Collections.Concurrent;
using System.Runtime.ExceptionServices;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>
/// Every number that a node accepts works. The properties come from their definitions, so a new one is tried without a change here.
/// Several share a node; with EXTREME_VALUES_APART set each has its own, which takes minutes and names the one that fails.
/// </summary>
[Collection(nameof(ExtremeValueTests))]
[CollectionDefinition(nameof(ExtremeValueTests), DisableParallelization = true)]
public sealed class ExtremeValueTests : IDisposable
{
    private static readonly bool AreApart = Environment.GetEnvironmentVariable("EXTREME_VALUES_APART") is not null;

    private readonly ConcurrentQueue<string> _faults = [];

    // Background work that throws may end without a log line. This sees the whole process, so no other test runs meanwhile.
    public ExtremeValueTests() => AppDomain.CurrentDomain.FirstChanceException += OnThrown;

    public static TheoryData<Scope> Scopes => [.. Enum.GetValues<Scope>()];

    public void Dispose()
    {
        AppDomain.CurrentDomain.FirstChanceException -= OnThrown;
        Assert.True(_faults.IsEmpty, string.Join('\n', _faults.Distinct()));
    }

    [Theory]
    [Trait("Group", "Slow")]
    [MemberData(nameof(Scopes))]
    public async Task A_node_serves_and_restarts_with_every_extreme_value(Scope scope)
    {
        Setting[][] trials = [.. Setting.All.Where(setting => setting.Scope == scope && Trial.Accepts(Trial.Properties([setting])))
            .GroupBy(static setting => (setting.Extreme, setting.NeedsSecondBroker, AreApart || setting.IsRestrictive ? setting.Name : ""))
            .SelectMany(static together => Compatible([.. together]))];

        Assert.NotEmpty(trials);
        await Parallel.ForEachAsync(trials, new ParallelOptions { MaxDegreeOfParallelism = 4 }, async (settings, token) =>
        {
            Exception? fault = await Record.ExceptionAsync(() => Trial.RunAsync(settings).WaitAsync(TimeSpan.FromMinutes(2), token));
            if (fault is not null) _faults.Enqueue($"{string.Join(' ', settings.AsEnumerable())}: {fault}");
        });
    }

    [Theory]
    [InlineData(long.MinValue)]
    [InlineData(-1)]
    [InlineData(0)]
    [InlineData((1L << 31) + 1)]
    [InlineData((1L << 32) + 1)]
    [InlineData(long.MaxValue)]
    public async Task Requests_are_answered_with_any_timeout(long timeMs)
    {
        Dictionary<string, string> properties = Trial.Properties([]);
        properties["group.min.session.timeout.ms"] = $"{int.MinValue}";
        properties["group.max.session.timeout.ms"] = properties["transaction.max.timeout.ms"] = $"{int.MaxValue}";
        await using TestBroker node = await TestBroker.StartAsync(properties);
        Workload workload = new(node) { RequestTimeMs = timeMs };

        await workload.PrepareAsync([], default);
        await workload.RunAsync(default);
        await node.RestartAsync();

        if (timeMs > 0) await workload.CheckKeptAsync();
    }

    [Theory]
    [Trait("Group", "Slow")]
    [InlineData("2147483649")]
    [InlineData("4294967297")]
    [InlineData("largest")]
    public async Task Large_values_delete_and_expire_nothing(string extreme)
    {
        Dictionary<string, string> properties = Trial.Properties(Setting.All.Where(setting => setting.Extreme == extreme
            && !setting.IsRestrictive && Regex.IsMatch(setting.Name, @"retention|expir|delete|(?<!min\.)session\.timeout")));
        foreach (Setting pace in Setting.All.Where(static each => Regex.IsMatch(each.Name, @"(check|cleanup)\.interval\.ms|cleaner\.back")))
        {
            properties[pace.Name] = "10";
        }

        await using TestBroker node = await TestBroker.StartAsync(properties);
        Workload workload = new(node);
        await workload.PrepareAsync([], default);
        await workload.RunAsync(default);
        await node.CreateTopicAsync("table", 1, ("cleanup.policy", "compact"), ("segment.ms", "1"), ("min.cleanable.dirty.ratio", "0"));
        await node.CreateTopicAsync("brief", 1, ("retention.ms", "1"));
        await workload.ProduceAsync("table", "key", "value");
        await workload.ProduceAsync("table", "key", null);

        // Retention and the cleaner show that they have run, by what they should delete.
        for (int round = 1; round <= 2; round++)
        {
            await workload.ProduceAsync("brief", "key", "value");
            await UntilAsync(async () =>
            {
                await workload.ProduceAsync("table", "other", "value");
                return Directory.GetFiles(Path.Combine(node.Directory, "data", "brief-0"), "*.log.deleted").Length == round
                    && await workload.FetchAsync("table") != "key=value";
            });
        }

        Assert.Equal("key=", await workload.FetchAsync("table"));
        await workload.CheckKeptAsync();
        using TestClient client = await node.ConnectAsync();
        ListGroupsResponse empty = await client.CallAsync(new ListGroupsRequest { StatesFilter = ["Empty"] }, 5);
        if (extreme == "largest") Assert.Equal("offsets", Assert.Single(empty.Groups).GroupId);
    }

    [Fact]
    public async Task Internal_topics_may_have_smaller_segments_than_other_topics()
    {
        Dictionary<string, string> properties = Trial.Properties([]);
        foreach (string topic in Trial.InternalTopics) properties[$"{topic}.segment.bytes"] = "10000";
        await using TestBroker node = await TestBroker.StartAsync(properties);
        Workload workload = new(node);

        await workload.PrepareAsync([], default);
        await workload.RunAsync(default);
    }

    // Splits settings that a node refuses together, such as a minimum above a maximum.
    private static IEnumerable<Setting[]> Compatible(Setting[] settings) => Trial.Accepts(Trial.Properties(settings))
        ? [settings] : settings.Chunk((settings.Length + 1) / 2).SelectMany(Compatible);

    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is ArgumentException or ArithmeticException or IndexOutOfRangeException or OutOfMemoryException
            && !thrown.Exception.Data.Contains(nameof(OnThrown)))
        {
            // Each await throws it again.
            thrown.Exception.Data[nameof(OnThrown)] = true;
            IEnumerable<string> frames = Environment.StackTrace.Split('\n').Where(static frame => frame.Contains("at KafkaCompatBroker"));
            _faults.Enqueue($"{thrown.Exception.Message}\n{string.Join('\n', frames.Skip(1).Take(3))}");
        }
    }
}
