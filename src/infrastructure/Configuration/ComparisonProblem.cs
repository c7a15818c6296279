namespace KafkaCompatBroker.Configuration;

public enum ComparisonVerdict
{
    Differ,
    Untold,
    NoBroker,
    Alone,
}

/// <summary>Why a broker may not join with its <see cref="SharedProperties"/>.</summary>
public sealed record ComparisonProblem(ComparisonVerdict Verdict, string Text)
{
    public static ComparisonProblem Of(int nodeId, ComparisonVerdict verdict, params string[] lines)
    {
        string reason = verdict switch
        {
            ComparisonVerdict.Differ => "differ from those of running brokers, which can lose records or grant access",
            ComparisonVerdict.Untold => "cannot be compared with those of any running broker",
            ComparisonVerdict.NoBroker => "cannot be compared until another broker runs. Start one that has kept its properties.",
            _ => "are new to this disk, and there is no other broker to compare them with. Check that their retention keeps the records "
                + "that you need.",
        };
        return new(verdict, $"The properties of node {nodeId} {reason}{(lines is [] ? "" : $":\n  {string.Join("\n  ", lines)}")}");
    }
}
