using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Records;

/// <summary>The TOPIC of <c>kafka-broker produce</c> and <c>consume</c>, which stands for --topic of the console tools.</summary>
internal static class TopicOperand
{
    public static readonly Option Option = new("topic", "TOPIC", "Names the topic, in place of TOPIC.");

    /// <exception cref="UsageException">There is no topic, or more than one.</exception>
    public static GivenOptions Parse(OptionTable table, string command, string[] arguments)
    {
        GivenOptions given = table.Parse(arguments);
        bool hasOption = given.Has(Option.Name) || given.Has("include");
        string expected = $"Expected: kafka-broker {command} TOPIC [OPTION...]";
        return given.Operands switch
        {
            [] when hasOption => given,
            [] or [""] => throw new UsageException(expected),
            [var topic] when !hasOption => new(table, [.. given.All, new(Option.Name, topic)]),
            [.., var last] => throw new UsageException($"Unexpected argument: {ShellText.OneLine(last)}. {expected}"),
        };
    }

    /// <summary>For a tool that has only --topic, and ignores other words as in Apache Kafka.</summary>
    /// <exception cref="UsageException">A word looks like a topic, and the call names no servers.</exception>
    public static void SuggestOption(ToolContext context, GivenOptions given)
    {
        if (context.RequiresServer || given.Has(Option.Name)) return;
        if (given.Operands is not [[not '-', ..] word, ..] || !TopicName.IsValid(word)) return;
        string advice = $"To name a topic, give --{Option.Name} {word}";
        if (!given.Has(Option.Server.Name)) throw new UsageException($"Unexpected argument: {word}. {advice}");
        context.Log("WARN", $"The argument {word} is ignored. {advice}");
    }
}
