using System.Text.RegularExpressions;
using System.Xml.Linq;

namespace KafkaCompatBroker.Tidy.Tests;

public sealed class ReferenceGraphTests
{
    /// <summary>The projects that each project may reference. References go one way, and siblings never reference each other.</summary>
    private static readonly Dictionary<string, string[]> Allowed = new()
    {
        ["Analyzers"] = [],
        ["Protocol.Generator"] = [],
        ["Memory"] = [],
        ["Protocol"] = ["Memory", "Protocol.Generator"],
        ["Threading"] = ["Memory"],
        ["Network"] = ["Threading"],
        ["Raft"] = [],
        ["Storage"] = ["Protocol", "Raft", "Threading"],
        ["Metadata"] = ["Protocol"],
        ["Controller"] = ["Metadata"],
        ["Coordinators"] = ["Metadata"],
        ["Replication"] = ["Metadata"],
        ["Balancing"] = ["Controller"],
        ["Mirroring"] = ["Metadata", "Schemas"],
        ["Diagnosis"] = ["Metadata"],
        ["Configuration"] = ["Metadata", "Network", "Raft", "Storage"],
        ["ObjectStorage"] = ["Configuration"],
        ["Buckets"] = ["ObjectStorage", "Security"],
        ["Security"] = ["Configuration", "Metadata"],
        ["Client"] = ["Protocol", "Network", "Security"],
        ["Schemas"] = ["Protocol"],
        ["RegistryClient"] = ["Network", "Schemas"],
        ["ClusterFiles"] = ["Configuration", "RegistryClient"],
        ["Quorum"] = ["Client", "Raft", "Storage"],
        ["Tiering"] = ["Client", "ObjectStorage", "Storage"],
        ["Copying"] = ["Client", "Mirroring", "ObjectStorage", "RegistryClient"],
        ["Broker"] =
        [
            "Protocol", "Network", "Storage", "Raft", "Controller", "Coordinators", "Replication", "Balancing", "Configuration", "Security",
            "Client", "Quorum", "Tiering", "Schemas",
        ],
        ["Metrics"] = ["Broker", "Network"],
        ["Registry"] = ["Client", "Network", "RegistryClient"],
        ["WebConsole"] = ["Balancing", "Client", "Coordinators", "Diagnosis", "Network", "RegistryClient"],
        ["Formatting"] = ["Configuration", "Controller"],
        ["Tools"] =
        [
            "Balancing", "Client", "ClusterFiles", "Coordinators", "Copying", "Diagnosis", "Formatting", "Network", "Storage",
            "RegistryClient", "Tiering",
        ],
        ["Node"] = ["Broker", "ClusterFiles", "Metrics", "Registry", "WebConsole", "Formatting"],
        ["Host"] = ["Buckets", "Node", "Tools"],
        ["Aspire"] = [],
        ["KafkaCompatBroker"] = ["Node"],
    };

    /// <summary>Packages of pure projects at run time. The codecs are managed code without input or output of their own.</summary>
    private static readonly Dictionary<string, string[]> PurePackages = new()
    {
        ["Memory"] = [],
        ["Protocol"] = ["K4os.Compression.LZ4", "Snappier", "System.IO.Hashing", "ZstdSharp.Port"],
        ["Raft"] = [],
        ["Metadata"] = [],
        ["Controller"] = [],
        ["Coordinators"] = [],
        ["Replication"] = [],
        ["Balancing"] = [],
        ["Mirroring"] = [],
        ["Diagnosis"] = [],
        ["Schemas"] = ["Google.Protobuf"],
    };

    /// <summary>The three packages stand directly in src.</summary>
    private static readonly List<string> Layers = ["src/build", "src/core", "src/infrastructure", "src/server", "src/services", "src"];

    public static TheoryData<string> Projects => [.. Allowed.Keys];

    public static TheoryData<string> PureProjects => [.. PurePackages.Keys];

    [Fact]
    public void The_projects_under_src_are_the_known_ones() =>
        Assert.Equal(Allowed.Keys.Order(), Repository.ProjectFiles.Select(Repository.ShortName).Order());

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_references_only_what_it_may(string project)
    {
        IEnumerable<string> references = Items(project, "ProjectReference").Select(Repository.ShortName);

        Assert.Empty(references.Except(Allowed[project]));
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void A_project_uses_no_later_layer(string project)
    {
        Assert.Contains(LayerOf(project), Layers);
        Assert.DoesNotContain(Allowed[project], used => Layers.IndexOf(LayerOf(used)) > Layers.IndexOf(LayerOf(project)));
    }

    [Theory]
    [MemberData(nameof(Projects))]
    public void The_solution_has_the_folders_of_the_tree(string project) =>
        Assert.Equal(Path.GetFileName(LayerOf(project)), SolutionFolderOf(project));

    [Fact]
    public void The_pure_projects_are_those_of_the_core() =>
        Assert.Equal(PurePackages.Keys.Order(), Allowed.Keys.Where(static project => LayerOf(project) == "src/core").Order());

    [Theory]
    [MemberData(nameof(PureProjects))]
    public void A_pure_project_brings_no_packages(string project) =>
        Assert.Empty(Items(project, "PackageReference").Except(PurePackages[project]));

    [Theory]
    [MemberData(nameof(PureProjects))]
    public void The_ban_is_switched_on_for_every_pure_project(string project)
    {
        XElement isPure = XDocument.Parse(Repository.Read("Directory.Build.props")).Descendants("IsPureProject").Single();
        Assert.Equal($"'$(Layer)' == '{LayerOf(project)}'", isPure.Attribute("Condition")!.Value);
        string targets = Repository.Read("Directory.Build.targets");
        Assert.Contains("Microsoft.CodeAnalysis.BannedApiAnalyzers", targets, StringComparison.Ordinal);
        Assert.Contains("src/build/BannedSymbols.txt", targets, StringComparison.Ordinal);
        Assert.Contains("export TreatWarningsAsErrors=true", Repository.Read(".ci/run"), StringComparison.Ordinal);
        IEnumerable<string> switchedOff = Repository.SourcesOf(project)
            .Where(file => file.Text.Contains("#pragma warning disable RS0030", StringComparison.Ordinal))
            .Select(file => file.Path);
        Assert.Empty(switchedOff);
    }

    /// <summary>The package holds the assemblies of the others, so it has to say itself what they need.</summary>
    [Fact]
    public void The_package_names_every_package_that_its_assemblies_need()
    {
        IEnumerable<string> inside = Allowed.Keys.Except(
            ["Analyzers", "Protocol.Generator", "Host", "Tools", "Buckets", "Aspire", "KafkaCompatBroker"]);

        Assert.Empty(
            inside.SelectMany(project => Items(project, "PackageReference")).Except(Items("KafkaCompatBroker", "PackageReference")));
    }

    /// <summary>A higher version, or one more package, keeps a user's project from restoring if that names a lower one.</summary>
    [Fact]
    public void The_package_asks_for_no_more_than_these_versions()
    {
        IEnumerable<string> asked =
            from item in XDocument.Parse(Repository.Read("Directory.Packages.props")).Descendants("PackageVersion")
            let name = item.Attribute("Include")!.Value
            where (string?)item.Parent!.Attribute("Label") != "Newest" && Items("KafkaCompatBroker", "PackageReference").Contains(name)
            select $"{name} {item.Attribute("Version")!.Value}";

        Assert.Equal(
            [
                "Google.Protobuf 3.15.1", "K4os.Compression.LZ4 1.3.10", "Microsoft.Extensions.Diagnostics.HealthChecks 11.0.1",
                "Microsoft.Extensions.Options.ConfigurationExtensions 11.0.1", "Microsoft.IdentityModel.JsonWebTokens 7.1.2",
                "Snappier 1.3.3", "System.IO.Hashing 11.0.1", "System.Security.Cryptography.Pkcs 11.0.1", "YamlDotNet 18.1.3",
                "ZstdSharp.Port 0.9.1",
            ],
            asked.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Package_versions_are_in_one_place()
    {
        IEnumerable<string> versioned = Repository.FindFiles("*.csproj", "src", "tests", "benchmarks")
            .Where(path =>
                XDocument.Parse(Repository.Read(path)).Descendants("PackageReference").Any(item => item.Attribute("Version") is not null));

        Assert.Empty(versioned);
    }

    private static IEnumerable<string> Items(string project, string kind) => XDocument
        .Parse(Repository.Read(Repository.ProjectFiles.Single(path => Repository.ShortName(path) == project)))
        .Descendants(kind)
        .Where(item => kind == "ProjectReference" || (string?)item.Attribute("PrivateAssets") != "all")
        .Select(item => item.Attribute("Include")!.Value);

    private static string SolutionFolderOf(string project)
    {
        string solution = Repository.Read("KafkaCompatBroker.sln");
        string id = Find($@"= ""(?:KafkaCompatBroker\.)?{project}"", ""src[^""]+"", ""\{{([^}}]+)");
        string parent = Find($@"\{{{id}}} = \{{([^}}]+)");
        return Find($@"""([^""]+)"", ""\{{{parent}");

        string Find(string pattern) => Regex.Match(solution, pattern).Groups[1].Value;
    }

    private static string LayerOf(string project) => string.Join('/', Repository.FolderOf(project).Split('/')[..^2]);
}
