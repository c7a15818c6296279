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
        List<string> named =
            [.. TypeName().Matches(Repository.Read("docs/internals/architecture.md")).Select(match => match.Groups[1].Value)];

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
    public void Every_page_that_a_message_an_alert_or_a_script_names_exists() => Assert.Empty(
        from file in Repository.FindFiles("*", "src", ".github", "benchmarks", "tests/proofs").Concat(["tests/compatibility", "tests/run"])
        where !file.Contains("/node_modules/", StringComparison.Ordinal) && !file.EndsWith(".pyc", StringComparison.Ordinal)
        from Match name in PageName().Matches(Repository.Read(file))
        let page = name.Groups["file"].Value
        where !Repository.Exists(page) || (name.Groups["anchor"].Success && !Anchors(page).Contains(name.Groups["anchor"].Value))
        select $"{file}: {name.Value}");

    [Theory]
    [InlineData("docs/how-to/company-identity.md")]
    [InlineData("docs/how-to/install.md", "from-an-archive-to-the-package")]
    [InlineData("docs/internals/backup-format.md")]
    [InlineData("docs/reference/aspire.md")]
    [InlineData("docs/reference/chart.md")]
    [InlineData("docs/reference/copy-rules.md")]
    [InlineData("docs/reference/embedding.md")]
    [InlineData("docs/reference/packaging.md", "selinux-and-firewalld")]
    [InlineData("docs/reference/testing.md")]
    [InlineData("docs/reference/topic-rules.md")]
    [InlineData("docs/start/getting-started.md")]
    public void A_page_that_a_release_refers_to_stays(string page, params string[] anchors) =>
        Assert.True(Repository.Exists(page) && !anchors.Except(Anchors(page)).Any());

    [Fact]
    public void The_README_of_a_package_links_to_no_file_because_the_package_has_none()
    {
        string[] readmes = [.. Repository.FindFiles("PACKAGE.md", "src")];

        Assert.NotEmpty(readmes);
        Assert.All(readmes, readme => Assert.DoesNotMatch(RelativeLink(), Repository.Read(readme)));
    }

    [Fact]
    public void An_example_that_enables_tokens_has_what_makes_Apache_Kafka_verify_them()
    {
        static bool EnablesTokens(string line) =>
            line.Contains("sasl.enabled.mechanisms", StringComparison.Ordinal) && line.Contains("OAUTHBEARER", StringComparison.Ordinal);
        string[] files = [.. Pages, .. Repository.FindFiles("*.tpl", "src")];
        string[] examples = [.. files.Select(Repository.Read).Where(text => text.Split('\n').Any(EnablesTokens))];

        Assert.NotEmpty(examples);
        Assert.All(
            examples.Intersect(Pages.Select(Repository.Read)),
            text => Assert.Matches(@"\.oauthbearer\.sasl\.jaas\.config.*LoginModule", text));
        Assert.All(examples, text => Assert.Matches(@"\.oauthbearer\.sasl\.server\.callback\.handler\.class.*Validator", text));
    }

    [Fact]
    public void The_index_lists_every_page_of_the_manual() => Assert.All(
        Repository.FindFiles("*.md", "docs").Except(["docs/README.md"]),
        page => Assert.Contains($"({page["docs/".Length..]})", Repository.Read("docs/README.md"), StringComparison.Ordinal));

    [Fact]
    public void The_log_lines_of_the_troubleshooting_page_are_in_the_source()
    {
        string section = Repository.Read("docs/how-to/troubleshooting.md").Split("## Log lines")[1];
        List<string> lines = [.. FirstCell().Matches(section).Select(match => match.Groups[1].Value)];

        Assert.NotEmpty(lines);
        Assert.DoesNotContain(lines, line => !Repository.ProductSources.Any(file => file.Text.Contains(line, StringComparison.Ordinal)));
    }

    [Fact]
    public void The_page_of_the_doctor_has_every_finding_with_its_severity() => Assert.Equal(
        FindingKind().Matches(Repository.Read("src/core/Diagnosis/Findings.cs"))
            .Select(match => $"{match.Groups[1]} {(match.Groups[2].Value == "true" ? "critical" : "warning")}"),
        FindingRow().Matches(Repository.Read("docs/reference/doctor.md"))
            .Select(match => $"{match.Groups[1]} {match.Groups[2]}"));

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

    [GeneratedRegex(@"(?<![\w-]/)(?<file>docs/[\w/-]+\.md)(#(?<anchor>[\w-]+))?")]
    private static partial Regex PageName();

    [GeneratedRegex("^#+ (.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w -]")]
    private static partial Regex Punctuation();

    [GeneratedRegex(@"^\| `([^`]+)`", RegexOptions.Multiline)]
    private static partial Regex FirstCell();
}
