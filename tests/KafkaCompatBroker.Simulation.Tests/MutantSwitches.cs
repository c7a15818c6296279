using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Text;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>Gives each method or property that mutants change all of its bodies, and the choice between them while it runs.</summary>
internal static class MutantSwitches
{
    public static string Insert(string text, IEnumerable<Mutant> mutants)
    {
        SyntaxNode[] bodies = BodiesOf(text);
        IEnumerable<TextChange> changes =
            from mutant in mutants
            from pair in bodies.Zip(BodiesOf(mutant.Apply(text)))
            where pair.First.ToString() != pair.Second.ToString()
            group $"if (Mutation.Name == \"{mutant.Name}\") {AsBlock(pair.Second)} else " by pair.First into choices
            let body = choices.Key
            let block = $"{{ {string.Concat(choices)}{AsBlock(body)} }}"
            orderby body.SpanStart
            select new TextChange(
                TextSpan.FromBounds(body.SpanStart, body.Parent!.Span.End),
                body.Parent is BasePropertyDeclarationSyntax ? $"{{ get {block} }}" : block);
        return SourceText.From(text).WithChanges(changes).ToString();
    }

    private static SyntaxNode[] BodiesOf(string text) =>
    [
        .. CSharpSyntaxTree.ParseText(text, new CSharpParseOptions(LanguageVersion.Preview)).GetRoot().DescendantNodes().Where(node =>
            node is BlockSyntax or ArrowExpressionClauseSyntax && node.Parent is MemberDeclarationSyntax or AccessorDeclarationSyntax),
    ];

    private static string AsBlock(SyntaxNode body) => body switch
    {
        ArrowExpressionClauseSyntax { Parent: MethodDeclarationSyntax method } arrow when method.ReturnType.ToString() == "void" =>
            $"{{ {arrow.Expression}; }}",
        ArrowExpressionClauseSyntax arrow => $"{{ return {arrow.Expression}; }}",
        _ => body.ToString(),
    };
}
