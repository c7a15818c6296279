namespace KafkaCompatBroker.Schemas;

/// <summary>One comparison of a reader's schema with a writer's: which of them is the new version, and how much work is left.</summary>
internal sealed class Comparison(bool isReaderNew, CompatibilityPolicy policy, WorkBudget budget)
{
    /// <summary>Named types can form a chain that is longer than the nesting of the text. This bound protects the stack.</summary>
    private const int DepthMax = 3 * SchemaLimits.Depth;

    private long _steps;

    public bool IsReaderNew => isReaderNew;

    public CompatibilityPolicy Policy => policy;

    /// <summary>The word for the reader's schema in messages.</summary>
    public string Reader => isReaderNew ? "new" : "old";

    /// <summary>The word for the writer's schema in messages.</summary>
    public string Writer => isReaderNew ? "old" : "new";

    /// <exception cref="TooComplexException">The comparison has exceeded its limits.</exception>
    public void Count(int steps, int depth = 0)
    {
        budget.Charge(steps);
        if ((_steps += steps) > SchemaLimits.Steps || depth > DepthMax) throw new TooComplexException();
    }
}

/// <summary>Ends a comparison that has exceeded its limits. The schemas then count as incompatible.</summary>
internal sealed class TooComplexException : Exception
{
    public static Incompatibility Incompatibility { get; } = new(
        "TOO_COMPLEX",
        "",
        "The schemas have too many alternatives or levels to be compared",
        "Simplify the schema, or set the compatibility level of the subject to NONE");
}
