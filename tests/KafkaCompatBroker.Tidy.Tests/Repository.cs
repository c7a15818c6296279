using System.Runtime.CompilerServices;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>The files of this repository as they lie on disk.</summary>
internal static class Repository
{
    public static string Root { get; } = Path.GetFullPath(Path.Combine(Path.GetDirectoryName(ThisFile())!, "..", ".."));

    public static IReadOnlyList<SourceFile> Sources { get; } =
        [.. FindFiles("*.cs", "src", "tests", "benchmarks").Select(path => new SourceFile(path))];

    public static IReadOnlyList<string> ProjectFiles { get; } = [.. FindFiles("*.csproj", "src")];

    /// <summary>Source files of the product, without tests and benchmarks.</summary>
    public static IEnumerable<SourceFile> ProductSources => Sources.Where(file => file.Path.StartsWith("src/", StringComparison.Ordinal));

    /// <summary>The directory of a project in src, which is named without its prefix.</summary>
    public static string FolderOf(string project)
    {
        string file = ProjectFiles.Single(path => ShortName(path) == project);
        return file[..(file.LastIndexOf('/') + 1)];
    }

    /// <summary>Fails for an unknown project, so that no check passes because it has found nothing to check.</summary>
    public static IEnumerable<SourceFile> SourcesOf(params string[] projects) =>
        from folder in projects.Select(FolderOf)
        from file in Sources
        where file.Path.StartsWith(folder, StringComparison.Ordinal)
        select file;

    public static string ShortName(string projectFile) =>
        Path.GetFileNameWithoutExtension(projectFile).Replace("KafkaCompatBroker.", "", StringComparison.Ordinal);

    /// <summary>Paths relative to the root, with forward slashes; build output is left out.</summary>
    public static IEnumerable<string> FindFiles(string pattern, params string[] folders) => folders
        .Select(folder => Path.Combine(Root, folder))
        .SelectMany(folder => Directory.EnumerateFiles(folder, pattern, SearchOption.AllDirectories))
        .Select(path => Path.GetRelativePath(Root, path).Replace('\\', '/'))
        .Where(path => !path.Contains("/bin/", StringComparison.Ordinal) && !path.Contains("/obj/", StringComparison.Ordinal))
        .Order(StringComparer.Ordinal);

    public static string Read(string path) => File.ReadAllText(Path.Combine(Root, path));

    public static bool Exists(string path) => File.Exists(Path.Combine(Root, path));

    private static string ThisFile([CallerFilePath] string path = "") => path;
}
