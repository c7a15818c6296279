using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>Every test is in the quick group or in the slow one.</summary>
public sealed class GroupTests
{
    private const string Slow = "Trait(\"Group\", \"Slow\")";

    // Any other attribute skips its test where a program or root is missing.
    private static readonly string[] NeedOnlyTheSystem =
        ["Fact", "Theory", "DiskFact", "LinuxFact", "MappingFact", "MountFact", "UnixTheory"];

    private static IEnumerable<(SourceFile File, AttributeSyntax Attribute)> Attributes =>
        from file in Repository.Sources from attribute in file.Nodes<AttributeSyntax>() select (file, attribute);

    private static IEnumerable<(SourceFile File, AttributeSyntax Attribute)> Tests =>
        Attributes.Where(static each => Regex.IsMatch($"{each.Attribute.Name}", "(Fact|Theory)$"));

    [Fact]
    public void Every_test_is_in_a_test_project_of_the_solution()
    {
        string solution = Repository.Read("KafkaCompatBroker.sln").Replace('\\', '/');
        IEnumerable<string> files = Tests.Select(static test => test.File.Path).Distinct();

        // The proofs have the tests of a user's projects, and run them.
        Assert.All(files.Where(static file => !file.StartsWith("tests/proofs/", StringComparison.Ordinal)), file =>
        {
            // tests/run looks for projects at these two depths.
            Match project = Regex.Match(file, @"^tests/(\w+/)?[\w.]+\.Tests/");
            Assert.True(project.Success, file);
            Assert.Contains(project.Value, solution);
        });
    }

    /// <summary>tests/run finds the projects with slow tests by this text.</summary>
    [Fact]
    public void The_only_trait_is_that_of_the_slow_group() => Assert.Empty(
        from each in Attributes
        where $"{each.Attribute.Name}".Contains("Trait", StringComparison.Ordinal)
        where !$"{each.Attribute}".EndsWith(Slow, StringComparison.Ordinal) || !Regex.IsMatch(each.File.Path, @"\.Tests/")
        select each.File.At(each.Attribute));

    [Theory]
    [InlineData("quick", "Group!=Slow")]
    [InlineData("slow", "Group=Slow")]
    public void The_groups_have_opposite_filters_and_the_same_variables(string group, string filter)
    {
        Assert.Equal(
            Repository.Read("tests/runner/all.runsettings"),
            Regex.Replace(Repository.Read($"tests/runner/{group}.runsettings"), $@"<TestCaseFilter>{filter}</TestCaseFilter>\s*", ""));
        Assert.Equal("true", Environment.GetEnvironmentVariable("AWS_EC2_METADATA_DISABLED"));
    }

    [Fact]
    public void A_test_that_needs_a_program_or_root_is_slow() => Assert.Empty(
        from test in Tests
        where !NeedOnlyTheSystem.Contains($"{test.Attribute.Name}") && !Regex.IsMatch(test.File.Path, @"Compatibility\.Tests/|/proofs/")
        where !test.Attribute.Ancestors().OfType<MemberDeclarationSyntax>()
            .Any(static member => $"{member.AttributeLists}".Contains(Slow, StringComparison.Ordinal))
        select test.File.At(test.Attribute));
}
