using System.Collections.Concurrent;
using System.Diagnostics;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Suite.Clients;
using KafkaCompatBroker.Suite.Reports;
using KafkaCompatBroker.Suite.Scenarios;
using KafkaCompatBroker.Suite.Targets;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Suite;

/// <summary>Runs the suite against one target, and shows the progress.</summary>
/// <param name="options">What to run.</param>
/// <param name="argument">The target.</param>
/// <param name="logs">How the paths of this run's log files begin.</param>
/// <param name="progress">Gets a line every few seconds, and one for every failure.</param>
internal sealed class TargetRun(SuiteOptions options, TargetArgument argument, string logs, TextWriter progress)
{
    private const int Concurrency = 4;
    private static readonly TimeSpan ProgressInterval = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<Result> _results = new();
    private readonly Stopwatch _elapsed = Stopwatch.StartNew();
    private readonly Lock _gate = new();
    private TimeSpan _lastShown;

    public TargetResults Run(CancellationToken token)
    {
        Show(argument.Folder is null ? "connecting" : $"starting the broker of {argument.Folder}");
        using FolderBroker? own = argument.Folder is null ? null : new(argument.Folder, logs + "-broker.log");
        own?.Start(token);
        Target target = new(argument.Name, own?.Plain ?? new Endpoint(argument.Address!, ReadProperties()), options, own);
        Show($"the names of this run begin with {target.Prefix}");
        try
        {
            RunChecks(target, [.. options.Checks.Where(check => !check.RunsAlone)], Concurrency, "checks", token);
            if (options.ClientTests.Any()) RunClients(target, token);
            RunChecks(target, [.. options.Checks.Where(check => check.RunsAlone)], 1, "checks that run alone", token);
        }
        finally
        {
            // A broker of our own is deleted whole.
            if (own is null)
            {
                Show("deleting the topics and groups of this run");
                Add(CheckRunner.Run(target, Cleanup.Check, CancellationToken.None));
            }
        }

        IEnumerable<Result> unsent = CheckRunner.Unchecked(target, Catalog.Checks)
            .Where(result => options.RunsApis && options.Selects(result.Name, result.Feature));
        Show("finished");
        return new TargetResults(target.Name, [.. _results, .. unsent], target.Offered);
    }

    private Dictionary<string, string> ReadProperties() => argument.CommandConfig is null ? []
        : JavaProperties.ReadFile(argument.CommandConfig).ToDictionary(property => property.Key, property => property.Value.Trim());

    private void RunChecks(Target target, Check[] checks, int concurrency, string phase, CancellationToken token)
    {
        int done = 0;
        Parallel.ForEach(
            Partitioner.Create(checks, EnumerablePartitionerOptions.NoBuffering),
            new ParallelOptions { MaxDegreeOfParallelism = concurrency, CancellationToken = token },
            check =>
            {
                Add(CheckRunner.Run(target, check, token));
                ShowSometimes($"{Interlocked.Increment(ref done)} of {checks.Length} {phase}");
            });
    }

    private void RunClients(Target target, CancellationToken token)
    {
        // Apache Kafka's tools are a client too, and the folder of a target may be the only one that has them.
        string? tools = Folders.Kafka
            ?? options.Targets.Select(other => other.Folder).FirstOrDefault(folder => Directory.Exists(Path.Join(folder, "libs")));
        Show("running real clients");
        ClientRun run = new(target, argument.CommandConfig, tools, logs + "-clients.log");
        run.Run([.. options.ClientTests], done => ShowSometimes($"{done} tests with real clients"), token).ForEach(Add);
    }

    private void Add(Result result)
    {
        _results.Enqueue(result);
        if (result.Outcome == Outcome.Failed) Show($"FAILED {result.Title}: {result.Detail.Split('\n')[0]}");
    }

    private void ShowSometimes(string text)
    {
        if (_elapsed.Elapsed - _lastShown >= ProgressInterval) Show(text);
    }

    private void Show(string text)
    {
        lock (_gate)
        {
            _lastShown = _elapsed.Elapsed;
            progress.WriteLine($"[{_lastShown:mm\\:ss}] {argument.Name}: {text}");
        }
    }
}
