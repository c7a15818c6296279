using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>The folders of a large project are layers, too: each uses only those that stand before it.</summary>
public sealed class FolderOrderTests
{
    private static readonly Dictionary<string, string[]> Layers = new()
    {
        ["Broker"] =
        [
            "Logging", "Timing", "Image", "Serving", "Controller", "Partitions", "Coordinators", "Membership", "Handlers",
        ],
        ["Metadata"] = ["Quotas", "Configs", "Security", "Image", "Policies", "Audit", "Telemetry"],
        ["Coordinators"] = ["Groups", "Transactions", "SharedPartitions"],
    };

    [Theory]
    [InlineData("Broker")]
    [InlineData("Metadata")]
    [InlineData("Coordinators")]
    public void Every_folder_has_its_place(string project) =>
        Assert.Equal(Layers[project].Order(), Repository.SourcesOf(project).Select(Folder).OfType<string>().Distinct().Order());

    [Theory]
    [InlineData("Broker")]
    [InlineData("Metadata")]
    [InlineData("Coordinators")]
    public void A_folder_uses_only_those_before_it(string project)
    {
        string[] layers = Layers[project];
        string root = $"KafkaCompatBroker.{project}.";

        Assert.Empty(
            from file in Repository.SourcesOf(project)
            let own = Array.IndexOf(layers, Folder(file))
            where own >= 0
            from line in file.Nodes<UsingDirectiveSyntax>()
            let used = line.Name?.ToString() ?? ""
            where used.StartsWith(root, StringComparison.Ordinal)
            where Array.IndexOf(layers, used[root.Length..].Split('.')[0]) > own
            select $"{file.Path}: {used}");
    }

    /// <summary>A file outside the folders could use all of them and be used by all, which the order would not notice.</summary>
    [Fact]
    public void Every_file_of_the_broker_is_in_a_folder() =>
        Assert.Empty(Repository.SourcesOf("Broker").Where(file => Folder(file) is null).Select(file => file.Path));

    /// <summary>The first folder inside the project; null for a file that stands in the project itself.</summary>
    private static string? Folder(SourceFile file) => file.Path.Split('/') is { Length: > 4 } parts ? parts[3] : null;
}
