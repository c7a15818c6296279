using System.Reflection;
using System.Runtime.Loader;
using System.Security.Cryptography;
using System.Text;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>
/// The simulation on projects that hold all mutants at once, each behind a switch: a project is compiled once, when it is first needed. Its
/// sources know nothing of this.
/// </summary>
internal sealed class MutatedProduct : AssemblyLoadContext
{
    private const string ImplicitUsings =
        "global using System; global using System.Collections.Generic; global using System.IO; global using System.Linq; global using "
        + "System.Threading; global using System.Threading.Tasks; global using System.Net.Http;";

    private const string Additions = """
        [assembly: System.Runtime.CompilerServices.InternalsVisibleTo("KafkaCompatBroker.Simulation")]
        internal static class Mutation { [ThreadStatic] public static string? Name; }
        """;

    private static readonly CSharpParseOptions Options =
        new CSharpParseOptions(LanguageVersion.Preview, DocumentationMode.None).WithFeatures([new("run-nullable-analysis", "never")]);
    private static readonly Mutant[] Mutants =
    [
        .. RaftMutantTests.Mutants, .. GroupMutantTests.Mutants, .. LogMutantTests.Mutants, .. ReplicationMutantTests.Mutants,
        .. TieredHistoryTests.Mutants, .. MirrorHistoryTests.Mutants, .. CopyHistoryTests.Mutants, .. CompactionHistoryTests.Mutants,
        .. RestoreHistoryTests.Mutants,
    ];

    private static readonly MutatedProduct Shared = new();

    private readonly Dictionary<string, Lazy<Assembly>> _projects;
    private readonly Assembly _simulation;

    private MutatedProduct()
    {
        _projects = Mutants.GroupBy(mutant => mutant.Project).ToDictionary(
            project => project.Key, project => new Lazy<Assembly>(() => LoadMutated(project.Key, [.. project])));
        _simulation = LoadFromAssemblyPath(typeof(Simulator).Assembly.Location);
    }

    public static string RepositoryRoot => typeof(MutatedProduct).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
        .Single(attribute => attribute.Key == "RepositoryRoot").Value!;

    /// <summary>Calls a static method of the simulation that looks for the first violation, or gives null.</summary>
    /// <param name="name">The mutant that is switched on meanwhile, for this thread; null for none.</param>
    /// <param name="simulator">The type that has the method.</param>
    /// <param name="first">The first seed.</param>
    /// <param name="end">The seed before which it ends.</param>
    public static string? FirstViolation(string? name, Type simulator, ulong first, ulong end)
    {
        var method = Shared._simulation.GetType(simulator.FullName!)!.GetMethod(nameof(Simulator.FirstViolation))!;

        // What follows the seeds are enums, whose first value is the plain case.
        var rest = method.GetParameters().Skip(2).Select(parameter => Enum.ToObject(parameter.ParameterType, 0));
        var project = name is null ? null : Shared._projects[Mutants.Single(mutant => mutant.Name == name).Project].Value;
        var mutation = project?.GetType("Mutation")!.GetField("Name");
        mutation?.SetValue(null, name);
        try
        {
            return (string?)method.Invoke(null, [first, end, .. rest]);
        }
        finally
        {
            mutation?.SetValue(null, null);
        }
    }

    // Projects without mutants are loaded here too: they must see the same types as those that have some.
    protected override Assembly? Load(AssemblyName name) =>
        _projects.TryGetValue(name.Name!, out Lazy<Assembly>? mutated) ? mutated.Value
        : name.Name!.StartsWith(nameof(KafkaCompatBroker), StringComparison.Ordinal)
            ? LoadFromAssemblyPath(Default.LoadFromAssemblyName(name).Location)
        : null;

    // Compiling takes longer than the histories do, so the result is kept. A module's id changes with its references.
    private Assembly LoadMutated(string project, Mutant[] mutants)
    {
        Guid product = Default.LoadFromAssemblyName(new AssemblyName(project)).ManifestModule.ModuleVersionId;
        string folder = Path.Combine(AppContext.BaseDirectory, "mutated", project);
        string tests = Path.Combine(RepositoryRoot, "tests", typeof(Mutant).Namespace!);
        IEnumerable<string> texts = SourcesIn(FolderOf(project)).Concat(SourcesIn(tests))
            .Select(static source => source.Text).Concat(mutants.Select(static mutant => $"{mutant}"));
        string hash = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(product + string.Concat(texts))));
        string path = Path.Combine(folder, $"{hash}.dll");
        if (File.Exists(path)) return LoadFromAssemblyPath(path);
        byte[] compiled = Compile(project, mutants.ToLookup(static mutant => mutant.File));
        Array.ForEach(Directory.CreateDirectory(folder).GetFiles(), static outdated => outdated.Delete());
        File.WriteAllBytes($"{path}.part", compiled);
        File.Move($"{path}.part", path);
        return LoadFromAssemblyPath(path);
    }

    private static string FolderOf(string project) => Directory.GetDirectories(Path.Combine(RepositoryRoot, "src"))
        .Select(layer => Path.Combine(layer, project.Split('.', 2)[1])).Single(Directory.Exists);

    private static IEnumerable<(string RelativePath, string Text)> SourcesIn(string folder) =>
        from path in Directory.EnumerateFiles(folder, "*.cs", SearchOption.AllDirectories)
        let relative = Path.GetRelativePath(folder, path).Replace('\\', '/')
        where relative.Split('/')[0] is not ("obj" or "bin")
        select (relative, File.ReadAllText(path));

    private static byte[] Compile(string project, ILookup<string, Mutant> mutants)
    {
        var trees = new List<SyntaxTree> { CSharpSyntaxTree.ParseText(ImplicitUsings + Additions, Options) };
        foreach ((string relative, string text) in SourcesIn(FolderOf(project)))
        {
            // Generators do not run here, and no simulation reads JSON.
            if (text.Contains(": JsonSerializerContext", StringComparison.Ordinal)) continue;
            trees.Add(Parse(mutants.Contains(relative) ? MutantSwitches.Insert(text, mutants[relative]) : text, relative));
        }

        var needed = Default.LoadFromAssemblyName(new AssemblyName(project)).GetReferencedAssemblies().Select(other => other.Name);
        var references =
            from path in ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator)
            let name = Path.GetFileNameWithoutExtension(path)
            where name.Split('.')[0] is "System" or "Microsoft" or "netstandard" || needed.Contains(name)
            select MetadataReference.CreateFromFile(path);
        var options = new CSharpCompilationOptions(
            OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release, allowUnsafe: true,
            nullableContextOptions: NullableContextOptions.Annotations, warningLevel: 0);
        using var bytes = new MemoryStream();
        var result = CSharpCompilation.Create(project, trees, references, options).Emit(bytes);
        Assert.True(
            result.Success, string.Join('\n', result.Diagnostics.Where(diagnostic => diagnostic.Severity == DiagnosticSeverity.Error)));
        return bytes.ToArray();
    }

    private static SyntaxTree Parse(string text, string path)
    {
        SyntaxNode root = CSharpSyntaxTree.ParseText(text, Options, path).GetRoot();
        return CSharpSyntaxTree.Create((CSharpSyntaxNode)new GeneratedBodies().Visit(root), Options, path);
    }

    // Methods that generators would write (log lines, calls of the system) do nothing here.
    private sealed class GeneratedBodies : CSharpSyntaxRewriter
    {
        public override SyntaxNode? VisitMethodDeclaration(MethodDeclarationSyntax node)
        {
            SyntaxToken partial = node.Modifiers.FirstOrDefault(modifier => modifier.IsKind(SyntaxKind.PartialKeyword));
            if (partial == default || node.Body is not null || node.ExpressionBody is not null) return node;
            bool isVoid = node.ReturnType is PredefinedTypeSyntax type && type.Keyword.IsKind(SyntaxKind.VoidKeyword);
            bool hasOut = node.ParameterList.Parameters.Any(parameter => parameter.Modifiers.Any(SyntaxKind.OutKeyword));
            string body = hasOut ? "{ throw new NotSupportedException(); }" : isVoid ? "{ }" : "{ return default; }";
            return node.WithModifiers(node.Modifiers.Remove(partial)).WithSemicolonToken(default)
                .WithBody((BlockSyntax)SyntaxFactory.ParseStatement(body));
        }
    }
}
