using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Xunit.Abstractions;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>
/// Sizes of files and methods serve reading. A few may be over a limit because a cut would not help their reader.
/// </summary>
public sealed class SizeTests(ITestOutputHelper output)
{
    private const int FileLinesSoft = 400;
    private const int FileLinesHard = 600;
    private const int MethodLines = 70;

    private const int FilesOverSoftLimit = 12;
    private const int MethodsOverLimit = 4;

    [Fact]
    public void No_file_is_longer_than_the_hard_limit() =>
        Assert.Empty(Repository.Sources.Where(file => file.Lines > FileLinesHard).Select(file => $"{file.Path}: {file.Lines}"));

    [Fact]
    public void Files_over_the_soft_limit_become_fewer() => Ratchet(
        FilesOverSoftLimit,
        Repository.Sources.Where(file => file.Lines > FileLinesSoft).Select(file => $"{file.Path}: {file.Lines}"));

    [Fact]
    public void Long_methods_become_fewer() => Ratchet(
        MethodsOverLimit,
        from file in Repository.Sources
        from method in file.Nodes<BaseMethodDeclarationSyntax>()
        let lines = Lines(method)
        where lines > MethodLines
        select $"{file.At(method)}: {lines} lines");

    private static int Lines(SyntaxNode node)
    {
        FileLinePositionSpan span = node.GetLocation().GetLineSpan();
        return span.EndLinePosition.Line - span.StartLinePosition.Line + 1;
    }

    private void Ratchet(int allowed, IEnumerable<string> found)
    {
        List<string> all = [.. found];
        foreach (string line in all)
        {
            output.WriteLine(line);
        }

        Assert.True(all.Count <= allowed, $"{all.Count} over the limit, {allowed} allowed:\n{string.Join('\n', all)}");
    }
}
