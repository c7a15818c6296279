using System.Text.RegularExpressions;

namespace KafkaCompatBroker.Simulation.Tests;

/// <summary>One change of the core's sources that makes it wrong.</summary>
/// <param name="Name">What it does wrong.</param>
/// <param name="File">The source file, from the project's folder.</param>
/// <param name="Original">A text that stands in it exactly once, in the body of a method or property.</param>
/// <param name="Replacement">What stands there instead.</param>
/// <param name="SecondOriginal">Another text, where one change is not enough because two checks guard the same.</param>
/// <param name="SecondReplacement">What stands there instead.</param>
public sealed record Mutant(
    string Name, string File, string Original, string Replacement, string SecondOriginal = "", string SecondReplacement = "")
{
    /// <summary>Full name of the project under src.</summary>
    public string Project { get; private init; } = "";

    /// <summary>Says in which project some mutants are.</summary>
    public static Mutant[] In(string project, Mutant[] mutants) =>
        [.. mutants.Select(mutant => mutant with { Project = $"KafkaCompatBroker.{project}" })];

    /// <summary>The changed text.</summary>
    public string Apply(string text)
    {
        text = Replace(text, Original, Replacement);
        return SecondOriginal.Length == 0 ? text : Replace(text, SecondOriginal, SecondReplacement);
    }

    /// <inheritdoc/>
    public override string ToString() => Name;

    private string Replace(string text, string original, string replacement)
    {
        // Any white space matches any other, so that a mutant survives a change of the line breaks.
        string pattern = string.Join(@"\s+", Regex.Split(original, @"\s+").Select(Regex.Escape));
        Assert.True(Regex.Count(text, pattern) == 1, $"{File} does not contain exactly once: {original}");
        return Regex.Replace(text, pattern, _ => replacement);
    }
}
