using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Diagnosis;

/// <summary>Something that is wrong or unsafe.</summary>
/// <param name="Kind">The name for scripts, and the label of the metric.</param>
/// <param name="IsCritical">Whether clients fail or records are lost now. Otherwise it is a warning.</param>
/// <param name="Summary">What is wrong; the same sentence for all of a kind.</param>
/// <param name="Remedy">What to do.</param>
public sealed record Finding(string Kind, bool IsCritical, string Summary, string Remedy)
{
    private const int DetailsMax = 20;

    /// <summary>The command that cures it or leads on, without the options that connect; null if a file or a machine must change.</summary>
    public string? Command { get; init; }

    public string[] Topics { get; init; } = [];

    public string[] Groups { get; init; } = [];

    public int[] Nodes { get; init; } = [];

    public string[] Details { get; init; } = [];

    public string Severity => IsCritical ? "critical" : "warning";

    public static Finding FromWire(DescribeFindingsResponse.FindingData data) => new(data.Kind, data.IsCritical, data.Summary, data.Remedy)
    {
        Command = data.Command,
        Topics = data.Topics,
        Groups = data.Groups,
        Nodes = data.NodeIds,
        Details = data.Details,
    };

    /// <summary>Joins the same finding of several nodes, and sorts the most urgent first.</summary>
    public static Finding[] Merge(IEnumerable<Finding> findings) => findings
        .GroupBy(static finding => $"{finding.Kind} {finding.Remedy} {finding.Command}")
        .Select(static alike => alike.First() with
        {
            Topics = [.. alike.SelectMany(static finding => finding.Topics).Distinct().Order(StringComparer.Ordinal)],
            Groups = [.. alike.SelectMany(static finding => finding.Groups).Distinct()],
            Nodes = [.. alike.SelectMany(static finding => finding.Nodes).Distinct().Order()],
            Details = Abridge([.. alike.SelectMany(static finding => finding.Details).Distinct()]),
        })
        .OrderBy(static finding => (finding.IsCritical ? 0 : Findings.All.Length + 1)
            + Array.FindIndex(Findings.All, known => known.Kind == finding.Kind))
        .ToArray();

    /// <summary>Adds the options that connect to the command, so that it can be pasted.</summary>
    public Finding WithConnection(string options) => Command is null ? this : this with { Command = $"{Command} {options}" };

    public DescribeFindingsResponse.FindingData ToWire() => new()
    {
        Kind = Kind,
        IsCritical = IsCritical,
        Summary = Summary,
        Remedy = Remedy,
        Command = Command,
        Topics = Topics,
        Groups = Groups,
        NodeIds = Nodes,
        Details = Details,
    };

    private static string[] Abridge(string[] details) => details.Length <= DetailsMax ? details
        : [.. details[..(DetailsMax - 1)], "and more"];
}
