using KafkaCompatBroker.Client;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Formatting;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>What to know before a node starts with another release.</summary>
/// <param name="Steps">Without these, something that works today may stop working, or records may be lost.</param>
/// <param name="Notes">The rest, which is worth no question.</param>
public sealed record UpgradeAdvice(List<string> Steps, List<string> Notes);

/// <summary>Finds out which release a node comes from, and asks <see cref="UpgradeSteps"/> about the way to the next or back.</summary>
public static class UpgradeCheck
{
    // A frozen node must not hold up the restart that may fix it.
    private const int NodeTimeoutMs = 3_000;
    private const int ClusterTimeoutMs = 10_000;

    /// <param name="version">What the program that is about to start prints for --version.</param>
    /// <param name="installed">The same for the program that it replaces, if that is known.</param>
    public static UpgradeAdvice Find(ToolContext context, BrokerConfig node, string version, string? installed = null)
    {
        bool goesBack = IsEarlier(ReleaseGap.NumberIn(version));
        if (new DataDirectories(node, node.Given).Unformatted.Contains(node.MetadataDirectory))
        {
            // The data may be elsewhere, as for a file that is checked before it is installed.
            return new([], goesBack ? [] : IfUpgraded(UpgradeSteps.OfProperties(node, own: null).Steps));
        }

        NodeHandshakes nodes = new(context, node);
        DescribeFindingsResponse? own = Ask(nodes.Own[..1]).FirstOrDefault(each => each.Nodes[0].NodeId == node.NodeId);
        Version? from = ReleaseGap.NumberIn(own?.Nodes[0].Release ?? installed ?? "");
        if (from is not null && goesBack == IsEarlier(from)) return new([], []);

        DescribeFindingsResponse[] told = own is null ? [.. Ask(nodes.Controllers.Except(nodes.Own))] : [own];

        // A node that is down has probably run what the others run.
        Version? running = told.Select(static each => ReleaseGap.NumberIn(each.Nodes[0].Release)).Min();
        if (!goesBack && !IsEarlier(from ?? running))
        {
            UpgradeAdvice blind = UpgradeSteps.OfProperties(node, own: null);
            string unknown = $"Node {node.NodeId} is down or does not tell its release, so the cluster was not examined for upgrade steps.";
            return new([], [unknown, .. IfUpgraded([.. blind.Steps, .. blind.Notes])]);
        }

        ClusterClient? cluster = null;
        try
        {
            UpgradeSteps steps = new(node, own, () => cluster ??= Connect(context, node, told.SelectMany(nodes.BrokersIn)));
            return goesBack ? steps.Back() : steps.Forth(running);
        }
        finally
        {
            cluster?.Dispose();
        }

        IEnumerable<DescribeFindingsResponse> Ask(IEnumerable<NodeEndpoint> endpoints) => endpoints
            .Select(each => nodes.Describe(each, NodeTimeoutMs)).OfType<DescribeFindingsResponse>()
            .Where(static each => each.Nodes is not []);
    }

    public static void Print(TextWriter output, UpgradeAdvice advice)
    {
        foreach (string step in advice.Steps) output.WriteLine($"Before you restart: {step}");
        foreach (string note in advice.Notes) output.WriteLine($"Note: {note}");
    }

    private static bool IsEarlier(Version? release) => release is not null && release < UpgradeSteps.Current;

    private static ClusterClient Connect(ToolContext context, BrokerConfig node, IEnumerable<NodeEndpoint> brokers)
    {
        string servers = string.Join(',', brokers.Select(static each => each.Address).Distinct());
        if (servers == "") throw new ToolFailure("No broker responds.");
        ClientSettings settings = ClientProperties.Settings(context, servers, NodeIdentity.ForBrokers(node), timeoutMs: ClusterTimeoutMs);
        return new(settings with { Unreachable = null });
    }

    private static List<string> IfUpgraded(List<string> lines) =>
        [.. lines.Select(static line => $"If this node last ran {UpgradeSteps.Previous}: {line}")];
}
