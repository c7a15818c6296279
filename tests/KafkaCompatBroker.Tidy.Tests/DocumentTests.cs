using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Tidy.Tests;

public sealed partial class DocumentTests
{
    private static readonly string[] Pages =
        ["README.md", "CHANGELOG.md", .. Repository.FindFiles("*.md", "docs", ".github", "src", "tests", "benchmarks", "protocol-specs")];

    [Fact]
    public void The_architecture_page_names_files_that_exist()
    {
        HashSet<string> files = [.. Repository.FindFiles("*.cs", "src").Select(path => Path.GetFileNameWithoutExtension(path))];
        List<string> named = [.. TypeName().Matches(Repository.Read("docs/architecture.md")).Select(match => match.Groups[1].Value)];

        Assert.NotEmpty(named);
        Assert.Empty(named.Except(files));
    }

    [Fact]
    public void Every_link_leads_to_a_file_and_a_heading() => Assert.Empty(
        from page in Pages
        where !page.Contains("/node_modules/", StringComparison.Ordinal)
        from Match link in RelativeLink().Matches(Repository.Read(page))
        let file = link.Groups["file"].Value
        let target = file.Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, file)
        where !Repository.Exists(target) || (link.Groups["anchor"].Success && !Anchors(target).Contains(link.Groups["anchor"].Value))
        select $"{page}: {link.Value}");

    [Fact]
    public void The_index_lists_every_page_of_the_manual() => Assert.All(
        Repository.FindFiles("*.md", "docs").Except(["docs/README.md"]),
        page => Assert.Contains($"({page["docs/".Length..]})", Repository.Read("docs/README.md"), StringComparison.Ordinal));

    [Fact]
    public void The_log_lines_of_the_troubleshooting_page_are_in_the_source()
    {
        string section = Repository.Read("docs/troubleshooting.md").Split("## Log lines")[1];
        List<string> lines = [.. FirstCell().Matches(section).Select(match => match.Groups[1].Value)];

        Assert.NotEmpty(lines);
        Assert.DoesNotContain(lines, line => !Repository.ProductSources.Any(file => file.Text.Contains(line, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_page_of_the_doctor_has_every_finding_with_its_severity() => Assert.Equal(
        FindingKind().Matches(Repository.Read("src/KafkaCompatBroker.Diagnosis/Findings.cs"))
            .Select(match => $"{match.Groups[1]} {(match.Groups[2].Value == "true" ? "critical" : "warning")}"),
        FindingRow().Matches(Repository.Read("docs/doctor.md")).Select(match => $"{match.Groups[1]} {match.Groups[2]}"));

    private static IEnumerable<string> Anchors(string page) => Heading().Matches(Repository.Read(page))
        .Select(heading => Punctuation().Replace(heading.Groups[1].Value.ToLowerInvariant(), "").Replace(' ', '-'));

    [GeneratedRegex("`([A-Z][A-Za-z]+)`")]
    private static partial Regex TypeName();

    [GeneratedRegex(@"\]\((?!\w+:)(?<file>[^)#\s]*)(#(?<anchor>[^)]+))?\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex("\"(\\w+)\", IsCritical: (\\w+)")]
    private static partial Regex FindingKind();

    [GeneratedRegex(@"^\| `(\w+)` \| (critical|warning) ", RegexOptions.Multiline)]
    private static partial Regex FindingRow();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"^\| `([^`]+)`", RegexOptions.Multiline)]
    private static partial Regex FirstCell();
}
