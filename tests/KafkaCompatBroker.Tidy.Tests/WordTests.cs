using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis.CSharp;

namespace KafkaCompatBroker.Tidy.Tests;

/// <summary>Users read the words of the table in CONTRIBUTING. Only those that have no other meaning are checked.</summary>
public sealed partial class WordTests
{
    // Released files have these comments.
    private const string StoredTexts = "src/services/Tools/Setup/ServerProperties.cs";

    [Fact]
    public void The_manual_uses_the_usual_words() => Assert.Empty(
        from page in Repository.FindFiles("*.md", "docs").Concat(Repository.FindFiles("PACKAGE.md", "src")).Append("README.md")
        from Match word in Unusual().Matches(Repository.Read(page))
        select $"{page}: {word.Value}");

    [Fact]
    public void Messages_use_the_usual_words() => Assert.Empty(
        from file in Repository.ProductSources
        where file.Path != StoredTexts
        from token in file.Syntax.DescendantTokens()
        where token.Kind() is SyntaxKind.StringLiteralToken or SyntaxKind.InterpolatedStringTextToken
            or SyntaxKind.MultiLineRawStringLiteralToken
        where token.ValueText.Contains(' ', StringComparison.Ordinal)
        from Match word in Unusual().Matches(token.ValueText)
        select $"{file.At(token.Parent!)}: {word.Value}");

    [GeneratedRegex(
        @"(?<![\w/`-])((?<!certificate )authorit(y|ies)|rights|log-ins?|mend(s|ed)?|cures?|unsynced|second site|for ever"
        + @"|(key|trust) stores?|heap is full|the drill)(?![\w/`-])",
        RegexOptions.IgnoreCase)]
    private static partial Regex Unusual();
}
