namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>Deprecated option names. They still work and print a warning, on standard output as in Apache Kafka's tools.</summary>
/// <param name="context">Receives the warning.</param>
/// <param name="wording">Builds the warning from the old and the new name. Scripts filter it out, and it differs between tools.</param>
internal sealed class RenamedOptions(ToolContext context, GivenOptions given, Func<string, string, string> wording)
{
    private const string Fate = "deprecated and will be removed in a future version";

    /// <summary>Where the warning goes.</summary>
    public TextWriter Warnings { get; init; } = context.Out;

    public static string Usual(string old, string name) => $"Option --{old} has been {Fate}. Use --{name} instead.";

    public static string OfConsumers(string old, string name) => $"Option --{old} is {Fate}. Use --{name} instead.";

    public static string OfProducer(string old, string name) => $"Warning: --{old} is {Fate}. Use --{name} instead.";

    public static string Brief(string old, string name) => $"Warning: --{old} is deprecated. Use --{name} instead.";

    /// <summary>Returns the name under which an option was given, for a tool that uses <see cref="ArgumentParser"/>.</summary>
    /// <exception cref="UsageException">Both names were given.</exception>
    public static string Name(ToolContext context, GivenOptions given, string name, string old)
    {
        if (!given.Has(old)) return name;
        if (given.Has(name)) throw new UsageException($"--{old} and --{name} cannot be specified together.");
        context.Out.WriteLine(Usual(old, name));
        return old;
    }

    /// <summary>The name under which an option was given.</summary>
    /// <exception cref="UsageException">Both names were given.</exception>
    public string Name(string name, string old)
    {
        if (!given.Has(old)) return name;
        if (given.Has(name)) throw given.Refuse($"Options --{old} and --{name} cannot be specified together.");
        Warnings.WriteLine(wording(old, name));
        return old;
    }
}
