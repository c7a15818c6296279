using System.Reflection;
using System.Xml.Linq;
using Confluent.Kafka;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Suite;
using KafkaCompatBroker.Suite.Checks;
using KafkaCompatBroker.Suite.Clients;
using KafkaCompatBroker.Suite.Reports;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Compatibility.Tests.Suite;

/// <summary>The compatibility suite itself (tests/compatibility).</summary>
public sealed class SuiteTests(RunningBroker broker) : IClassFixture<RunningBroker>, IDisposable
{
    private readonly ScratchDirectory _output = new();

    public void Dispose() => _output.Dispose();

    [BrokerExecutableFact]
    public async Task Our_folder_passes_every_version_of_every_api_as_the_manual_says()
    {
        string page = _output.Write("page.md", "# Kept\n\n## Results\nreplaced\n");

        (int code, string printed) = await RunAsync("ours", "--only", "apis", "--page", page);

        Assert.True(code == 0, printed);
        Assert.Empty(ApiTable.All.Where(api => !ApiTable.IsOwn(api.Key))
            .SelectMany(api => ApiVersion.In(api.Key, ApiVersionRange.Stable(api.Key)))
                .Select(subject => $"{subject}").Except(Cases(null)));
        string written = await File.ReadAllTextAsync(page);
        Assert.StartsWith("# Kept\n\n## Results\n`tests", written, StringComparison.Ordinal);
        string manual = await File.ReadAllTextAsync(Path.Combine(Folders.Repository, "docs", "reference", "compatibility.md"));
        Assert.All(
            written.Split("### By API version\n")[1].Split("\n\n")[0].Split('\n'), row =>
                Assert.Contains(row, manual, StringComparison.Ordinal));
    }

    [BrokerExecutableFact]
    public async Task At_an_address_it_finds_a_spoiled_response_and_leaves_the_cluster_as_it_was()
    {
        using SpoilingProxy proxy = new();
        await using var node = NodeCluster.OfOne([$"advertised.listeners=PLAINTEXT://{proxy.Address}"]);
        _ = proxy.ServeAsync(node.Port());
        await using BrokerProcess process = await node.FormatAndLaunchAsync();
        const string Theirs = "compatibility-theirs";
        await ConfluentClients.CreateTopicAsync(proxy.Address, Theirs);
        using var consumer = ConfluentClients.Consumer(proxy.Address, config => config.GroupId = Theirs);
        await consumer.CommitAsync(new TopicPartitionOffset(Theirs, 0, 0));

        (int code, string printed) = await RunAsync(proxy.Address, "--only", "apis");

        Assert.True(code == 1, printed);
        Assert.Equal([$"{SpoilingProxy.Spoiled}"], Cases("failure"));
        Assert.Matches(@"ListOffsets +v1-2 v4-11 passed, v3 FAILED", printed);
        Assert.Empty(Cases(null).Where(name => name.Split(' ') is [_, _])
            .Except(proxy.Seen.Select(subject => $"{subject}")));
        Assert.Empty(proxy.Seen.Select(subject => subject.Api).Intersect(
        [
            ApiKey.CreateAcls, ApiKey.DeleteAcls, ApiKey.AlterClientQuotas, ApiKey.AlterUserScramCredentials, ApiKey.UpdateFeatures,
            ApiKey.UnregisterBroker, ApiKey.ElectLeaders, ApiKey.AlterReplicaLogDirs, ApiKey.AddRaftVoter, ApiKey.WriteTxnMarkers,
        ]));
        Assert.Contains("UpdateFeatures v2", Cases("skipped"));
        using var admin = ConfluentClients.Admin(proxy.Address);
        Assert.Equal(
            [Theirs], admin.GetMetadata(TimeSpan.FromMinutes(1)).Topics.Select(topic => topic.Topic).Where(name => name[0] != '_'));
        Assert.Equal([Theirs], (await admin.ListConsumerGroupsAsync()).Valid.Select(group => group.GroupId));
    }

    [KcatFact]
    public async Task A_real_client_uses_the_tls_and_sasl_of_an_address()
    {
        using FolderBroker secured = new(Folders.Broker, _output["broker.log"]);
        await Task.Run(() => secured.Start(CancellationToken.None));
        string properties =
            _output.Write("client.properties", string.Join('\n', secured.Secured.Properties.Select(pair => $"{pair.Key}={pair.Value}")));

        (int code, string printed) =
            await RunAsync(secured.Secured.Bootstrap, "--command-config", properties, "--filter", "with_every_codec");

        Assert.True(code == 0, printed);
        Assert.Contains("kcat: Produces and consumes with every codec", Cases(null));
    }

    [Fact]
    public void Every_client_test_of_the_suite_exists()
    {
        string[] tests =
        [
            .. from type in typeof(SuiteTests).Assembly.GetTypes()
               from method in type.GetMethods()
               where method.GetCustomAttribute<FactAttribute>() is not null
               select $"{type.FullName}.{method.Name}",
        ];

        Assert.All(ClientTest.All, listed => Assert.Contains(tests, test => test.Contains(listed.Selector, StringComparison.Ordinal)));
    }

    [Fact]
    public void A_version_does_not_pass_unless_it_is_sent_and_its_response_is_checked()
    {
        Target target = new("ours", new Endpoint(broker.Bootstrap), new SuiteOptions());

        Assert.Equal(Outcome.Passed, Play(session => session.True(Send(session).Brokers.Length == 1)));
        Assert.Equal(Outcome.Failed, Play(session => Send(session)));
        Assert.Equal(Outcome.Failed, Play(session => session.True(session.Brokers().Length == 1)));

        static DescribeClusterResponse Send(Session session) => session.Call(new DescribeClusterRequest());

        Outcome Play(Action<Session> scenario) =>
            CheckRunner.Run(target, Check.Versions("feature", scenario, ApiKey.DescribeCluster).First(), CancellationToken.None).Outcome;
    }

    [Fact]
    public void Two_targets_differ_in_outcomes_versions_and_observed_values_but_not_in_what_one_has_skipped()
    {
        string text =
            new Report([Of("first", Outcome.Passed, Outcome.Passed, 12), Of("second", Outcome.Failed, Outcome.Skipped, 13)]).Text();

        Assert.Equal(
            ["What first second", "broken passed FAILED", "advertised versions of Produce 0-12 0-13", "level 12 13"],
            text.Split("== Differences\n")[1].Split("\n\n")[0].Split('\n')
                .Select(line => string.Join(' ', line.Split(' ', StringSplitOptions.RemoveEmptyEntries))));

        static TargetResults Of(string name, Outcome broken, Outcome optional, short level) => new(
            name,
            [
                new("feature", "broken", broken), new("feature", "optional", optional),
                new("feature", "observing", Outcome.Passed) { Observed = new Dictionary<string, string> { ["level"] = $"{level}" } },
            ],
            new Dictionary<ApiKey, ApiVersionRange> { [ApiKey.Produce] = new(0, level) });
    }

    [Theory]
    [InlineData("neither 'ours', nor a folder", "no-such-folder")]
    [InlineData("not an address", "localhost:port")]
    [InlineData("must follow an address", "ours", "--command-config", "file")]
    [InlineData("one target or two", "ours", "ours", "ours")]
    [InlineData("--prefix takes", "ours", "--prefix", "a b")]
    [InlineData("No check matches", "ours", "--filter", "no such check")]
    public async Task Wrong_arguments_are_refused_with_the_reason(string reason, params string[] arguments)
    {
        (int code, string printed) = await RunAsync(arguments);

        Assert.Equal(2, code);
        Assert.Contains(reason, printed, StringComparison.Ordinal);
    }

    private async Task<(int Code, string Printed)> RunAsync(params string[] arguments)
    {
        using StringWriter printed = new();
        int code = await Task.Run(() =>
            SuiteCommand.Run([.. arguments, "--output", _output.Path, "--timeout", "90"], printed, printed, CancellationToken.None));
        return (code, printed.ToString());
    }

    /// <summary>The names of the test cases in the JUnit file that have this element, or that have passed.</summary>
    private List<string> Cases(string? element) =>
    [
        .. from test in XDocument.Load(_output["junit.xml"]).Descendants("testcase")
           where (test.Element("failure") ?? test.Element("skipped"))?.Name.LocalName == element
           select (string)test.Attribute("name")!,
    ];
}
