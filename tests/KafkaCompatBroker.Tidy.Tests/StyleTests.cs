using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KafkaCompatBroker.Tidy.Tests;

public sealed partial class StyleTests
{
    private const int LineLength = 140;

    /// <summary>
    /// The places that apply the rule for unexpected exceptions: they fail a request, retry work, or stop the node. The number may only
    /// fall; a catch that throws again does not count.
    /// </summary>
    private const int CatchAlls = 26;

    /// <summary>How a failure ends the process belongs to the process, and a test injects failures into a running node.</summary>
    private const string SupervisorFile = "src/infrastructure/Threading/Supervisor.cs";

    /// <summary>Applied in this order, they turn the path of a folder into its namespace.</summary>
    private static readonly (string Pattern, string Replacement)[] NamesOfFolders =
    [
        (@"^\w+/(?:(?:core|infrastructure|server|services|build|support)/)?", ""),
        (@"^(?:Network|Buckets)/(Http|S3|Azure)\b", "$1"),
        (@"^KafkaCompatBroker\.Server\.Tests/(\w+)", "$1.Tests"),
        (@"^Testing\.(?:Common|Core)", "Testing"),
        ("^(?!KafkaCompatBroker|proofs)", "KafkaCompatBroker."),
    ];

    [Fact]
    public void No_documentation_tag_is_empty() => Assert.Empty(
        from file in Repository.Sources
        from Match match in EmptyTag().Matches(DocumentationMark().Replace(file.Text, ""))
        select $"{file.Path}: {match.Value}");

    [Fact]
    public void No_line_is_longer_than_the_limit() => Assert.Empty(
        from file in Repository.Sources
        from line in file.Text.Split('\n').Index()
        where line.Item.Length > LineLength
        select $"{file.Path}:{line.Index + 1}: {line.Item.Length}");

    [Fact]
    public void Nothing_is_left_for_later() => Assert.Empty(
        from file in Repository.Sources
        from Match match in Unfinished().Matches(file.Text)
        select $"{file.Path}: {match.Value}");

    [Fact]
    public void Namespaces_follow_folders() => Assert.Empty(
        from file in Repository.Sources
        from space in file.Nodes<BaseNamespaceDeclarationSyntax>()
        where space is not FileScopedNamespaceDeclarationSyntax || !IsNamespaceOf(file.Path, space.Name.ToString())
        select $"{file.Path}: {space.Name}");

    [Fact]
    public void Types_have_names_that_say_something() => Assert.Empty(
        from file in Repository.Sources
        from type in file.Nodes<BaseTypeDeclarationSyntax>()
        where EmptyName().IsMatch(type.Identifier.Text)
        select $"{file.At(type)}: {type.Identifier.Text}");

    /// <summary>The metric only reports it.</summary>
    [Fact]
    public void Only_the_memory_plan_reads_the_heap_limit() => Assert.Equal(
        ["MemoryPlan.cs", "ProcessMetrics.cs"],
        Repository.ProductSources.Where(static file => file.Text.Contains("TotalAvailableMemoryBytes", StringComparison.Ordinal))
            .Select(static file => Path.GetFileName(file.Path)).Order());

    [Fact]
    public void Nothing_static_changes() => Assert.Empty(
        from file in Repository.ProductSources
        from field in file.Nodes<FieldDeclarationSyntax>()
        where field.Modifiers.Any(SyntaxKind.StaticKeyword)
            && !field.Modifiers.Any(SyntaxKind.ReadOnlyKeyword)
            && !field.Modifiers.Any(SyntaxKind.ConstKeyword)
        select $"{file.At(field)}: {field.Declaration}");

    [Fact]
    public void Static_properties_have_no_setters() => Assert.Empty(
        from file in Repository.ProductSources
        where file.Path != SupervisorFile
        from property in file.Nodes<PropertyDeclarationSyntax>()
        where property.Modifiers.Any(SyntaxKind.StaticKeyword)
            && (property.AccessorList?.Accessors.Any(SyntaxKind.SetAccessorDeclaration) ?? false)
        select $"{file.At(property)}: {property.Identifier}");

    /// <summary>A dependency that is assigned later has a silent default until then. A notification is an event.</summary>
    [Fact]
    public void No_callback_of_a_node_is_assigned_after_construction() => Assert.Empty(
        // A tool changes these callbacks while it runs, for example the condition that aborts a wait.
        from file in Repository.ProductSources.Except(Repository.SourcesOf("Tools", "Client"))
        where file.Path != SupervisorFile
        from property in file.Nodes<PropertyDeclarationSyntax>()
        where property.Type.ToString().Split('<', '?')[0] is "Func" or "Action"
            && (property.AccessorList?.Accessors.Any(SyntaxKind.SetAccessorDeclaration) ?? false)
        select $"{file.At(property)}: {property.Identifier}");

    [Fact]
    public void Only_a_statement_of_one_line_has_no_braces() => Assert.Empty(
        from file in Repository.Sources
        from body in file.Nodes<StatementSyntax>()
        where IsBodyWithoutBraces(body) && file.Text.AsSpan(body.Parent!.SpanStart..body.Span.End).Contains('\n')
        select file.At(body));

    [Fact]
    public void All_branches_of_an_if_have_braces_or_none() => Assert.Empty(
        from file in Repository.Sources
        from choice in file.Nodes<IfStatementSyntax>()
        where choice.Else is not null
        let next = choice.Else!.Statement is IfStatementSyntax further ? further.Statement : choice.Else.Statement
        where (choice.Statement is BlockSyntax) != (next is BlockSyntax)
        select file.At(choice));

    [Fact]
    public void Fields_are_named_by_their_kind() => Assert.Empty(
        from file in Repository.Sources
        from field in file.Nodes<FieldDeclarationSyntax>()
        let modifiers = field.Modifiers
        let isConstant = modifiers.Any(SyntaxKind.ConstKeyword)
            || (modifiers.Any(SyntaxKind.StaticKeyword) && modifiers.Any(SyntaxKind.ReadOnlyKeyword))
        where isConstant || !modifiers.Any(static modifier => modifier.Text is "public" or "internal" or "protected")
        from variable in field.Declaration.Variables
        let name = variable.Identifier.Text
        where !(isConstant ? name is [>= 'A' and <= 'Z', ..] : name is ['_', >= 'a' and <= 'z', ..])
        select $"{file.At(variable)}: {name}");

    [Fact]
    public void Regions_are_not_used() => Assert.Empty(
        Repository.Sources.Where(file => file.Syntax.ContainsDirective(SyntaxKind.RegionDirectiveTrivia)).Select(file => file.Path));

    [Fact]
    public void Partial_types_are_only_for_generated_code()
    {
        IEnumerable<string> partial =
            from file in Repository.ProductSources
            from type in file.Nodes<TypeDeclarationSyntax>()
            where type.Modifiers.Any(SyntaxKind.PartialKeyword) && !type.Modifiers.Any(SyntaxKind.RefKeyword)
            where $"{type.BaseList?.Types}" != "JsonSerializerContext"
            where !type.DescendantNodes().OfType<MethodDeclarationSyntax>().Any(method => method.Modifiers.Any(SyntaxKind.PartialKeyword))
            select $"{file.At(type)}: {type.Identifier.Text}";

        Assert.Empty(partial);
    }

    [Fact]
    public void Catching_everything_becomes_rarer()
    {
        List<string> found =
        [
            .. from file in Repository.ProductSources
               from clause in file.Nodes<CatchClauseSyntax>()
               where !clause.DescendantNodes().OfType<ThrowStatementSyntax>().Any(statement => statement.Expression is null)
               where clause.Filter is null && clause.Declaration?.Type.ToString() is null or "Exception" or "System.Exception"
               select file.At(clause),
        ];

        Assert.True(found.Count <= CatchAlls, $"{found.Count} catch everything, {CatchAlls} allowed:\n{string.Join('\n', found)}");
    }

    [Fact]
    public void No_generated_source_is_committed() => Assert.Empty(Repository.FindFiles("*.g.cs", "src", "tests", "protocol-specs"));

    private static bool IsBodyWithoutBraces(StatementSyntax body) => (body.Parent, body) switch
    {
        (_, BlockSyntax) or (ElseClauseSyntax, IfStatementSyntax) => false,
        (UsingStatementSyntax, UsingStatementSyntax) or (FixedStatementSyntax, FixedStatementSyntax) => false,
        _ => body.Parent is ElseClauseSyntax or (StatementSyntax and not (BlockSyntax or LabeledStatementSyntax)),
    };

    private static bool IsNamespaceOf(string path, string name)
    {
        string folder = NamesOfFolders.Aggregate(
            path[..path.LastIndexOf('/')], static (text, rule) => Regex.Replace(text, rule.Pattern, rule.Replacement));

        // The language looks for this marker type in the name space of the runtime.
        return name == folder.Replace('/', '.') || name == "System.Runtime.CompilerServices";
    }

    [GeneratedRegex(@"^\s*///", RegexOptions.Multiline)]
    private static partial Regex DocumentationMark();

    [GeneratedRegex(@"<(summary|remarks|returns|value|param|typeparam|exception)(\s[^>/]*)?>\s*</\1>")]
    private static partial Regex EmptyTag();

    // Written so that this file does not find itself.
    [GeneratedRegex(@"\b(TO[D]O|FIX[M]E|HA[C]K|X[X]X|NotImplement[e]dException)\b")]
    private static partial Regex Unfinished();

    [GeneratedRegex("(Manager|Helper|Helpers|Utils|Util|Utilities)$")]
    private static partial Regex EmptyName();
}
