using System.Text.RegularExpressions;
using KafkaCompatBroker.Configuration;

namespace KafkaCompatBroker.Node.Tests.Extremes;

/// <summary>Runs a node with some settings: it starts, serves the workload, and restarts.</summary>
internal static partial class Trial
{
    // How long a restrictive value is kept in force. Nothing is asserted about how far the workload gets.
    private static readonly TimeSpan RestrictedTime = TimeSpan.FromSeconds(1);

    private static readonly Lazy<Setting[]> WideBounds =
        new(static () => [.. Setting.All.Where(static setting => WideBound().IsMatch($"{setting.Name} {setting.Extreme}"))]);

    public static string[] InternalTopics => ["offsets.topic", "transaction.state.log", "share.coordinator.state.topic"];

    /// <summary>The properties file. The bounds of groups are wide, so that they refuse no value.</summary>
    public static Dictionary<string, string> Properties(IEnumerable<Setting> settings)
    {
        Dictionary<string, string> properties = new() { ["group.initial.rebalance.delay.ms"] = "0", ["log.initial.task.delay.ms"] = "0" };
        foreach (string topic in InternalTopics)
        {
            properties[$"{topic}.num.partitions"] = properties[$"{topic}.replication.factor"] = "1";
        }

        foreach (Setting setting in WideBounds.Value.Concat(settings).Where(static setting => setting.Scope == Scope.File))
        {
            properties[setting.Name] = setting.Value;
        }

        return properties;
    }

    public static bool Accepts(Dictionary<string, string> properties) => Record.Exception(() => BrokerConfig.From(
        new Dictionary<string, string>(properties)
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = "1",
            ["listeners"] = "PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["controller.listener.names"] = "CONTROLLER",
        })) is not BrokerConfigException;

    public static async Task RunAsync(Setting[] settings)
    {
        bool isRestrictive = settings.Any(static setting => setting.IsRestrictive);
        bool mayNotStart = isRestrictive && settings[0].Scope == Scope.File;
        Dictionary<string, string> properties = Properties(settings);
        properties["listeners"] = $"PLAINTEXT://127.0.0.1:0,CONTROLLER://127.0.0.1:{(settings[0].NeedsSecondBroker ? Ports.Next() : 0)}";
        await using TestBroker node = TestBroker.Prepare(properties);
        if (!await TryAsync(mayNotStart, node.RunAsync)) return;

        Workload workload = new(node);
        await TryAsync(mayNotStart, token => workload.PrepareAsync(settings, token));
        await TryAsync(isRestrictive, settings[0].NeedsSecondBroker ? ReplicateAsync : workload.RunAsync);
        Assert.False(node.Server.Failure.IsCompleted, "the node has ended");
        await node.Server.StopAsync();
        await TryAsync(mayNotStart, node.RunAsync);
        if (!isRestrictive && !settings[0].NeedsSecondBroker) await workload.CheckKeptAsync();

        async Task ReplicateAsync(CancellationToken token)
        {
            properties["process.roles"] = "broker";
            properties["node.id"] = "2";
            properties["listeners"] = "PLAINTEXT://127.0.0.1:0";
            properties["controller.quorum.bootstrap.servers"] = $"{node.Server.Endpoints["CONTROLLER"]}";
            properties["controlled.shutdown.enable"] = "false";
            await using TestBroker follower = TestBroker.Prepare(properties, clusterId: $"{node.Server.ClusterId}");
            await follower.RunAsync(token);
            await workload.ReplicateAsync(follower, token);
        }
    }

    private static async Task<bool> TryAsync(bool mayFail, Func<CancellationToken, Task> step)
    {
        using CancellationTokenSource limit = new(mayFail ? RestrictedTime : TimeSpan.FromSeconds(90));
        try
        {
            await step(limit.Token);
            return true;
        }
        catch (Exception) when (mayFail)
        {
            return false;
        }
    }

    [GeneratedRegex(@"^group\.\w+\.(min\.\S+ least|max\.\S+ largest)")]
    private static partial Regex WideBound();
}
