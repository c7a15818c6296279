using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Diagnosis;

/// <summary>Compares the releases of nodes.</summary>
public static class ReleaseMix
{
    /// <summary>One line for each release, with its nodes. A node whose release is not known is left out.</summary>
    public static string[] Describe(IEnumerable<MemberFacts> nodes) => nodes
        .Where(static node => !string.IsNullOrEmpty(node.Release)).OrderBy(static node => node.Id).GroupBy(static node => node.Release)
        .ToArray(static alike => $"{alike.Key}: nodes {string.Join(", ", alike.Select(static node => node.Id))}");

    /// <summary>
    /// The metadata tells releases apart, also of nodes that are down, but not two builds of one release. This adds the finding for those.
    /// </summary>
    /// <param name="findings">What the nodes have found.</param>
    /// <param name="nodes">The version and commit that each node has named.</param>
    public static void AddTo(List<Finding> findings, IEnumerable<MemberFacts> nodes)
    {
        if (findings.Exists(static finding => finding.Kind == Findings.MixedVersions.Kind)) return;
        if (Find(nodes) is { } mix) findings.Add(mix);
    }

    internal static Finding? Find(IEnumerable<MemberFacts> nodes) =>
        Describe(nodes) is { Length: > 1 } releases ? Findings.MixedVersions with { Details = releases } : null;
}
