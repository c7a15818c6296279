namespace KafkaCompatBroker.Tools.CommandLine;

/// <summary>The words that a parser accepts. Help, completion and suggestions read them here, so that none has a list of its own.</summary>
public sealed record CommandOutline(IReadOnlyList<Option> Options)
{
    public IReadOnlyList<(string Name, CommandOutline Outline)> Subcommands { get; init; } = [];

    internal static CommandOutline Of(IEnumerable<Option> options) => new([.. options, Option.PrintHelp]);
}

/// <summary>A word that may follow <c>kafka-broker</c>.</summary>
/// <param name="Summary">Its text in the main help; null for Apache Kafka's tools, which are only named there.</param>
/// <param name="Outline">A function, so that a run initializes only the tool that it needs.</param>
public sealed record CommandEntry(string Name, string? Summary, Func<CommandOutline> Outline);

/// <summary>A parser's table of commands and options.</summary>
internal interface ICommandTable
{
    CommandOutline Outline { get; }
}
