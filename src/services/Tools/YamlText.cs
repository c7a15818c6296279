using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace KafkaCompatBroker.Tools;

/// <summary>Reads YAML without the library's serializer, which needs reflection.</summary>
public static class YamlText
{
    /// <exception cref="FormatException">The text is not YAML. The message has the number of the line.</exception>
    public static List<ParsingEvent> Parse(string text)
    {
        List<ParsingEvent> events = [];
        Stack<ParsingEvent> open = [];
        try
        {
            for (Parser parser = new(new StringReader(text)); parser.MoveNext() && parser.Current is { } next;)
            {
                events.Add(next);
                if (next.NestingIncrease > 0) open.Push(next);
                if (next.NestingIncrease < 0) open.Pop();
            }

            return events;
        }
        catch (Exception cause) when (cause is YamlException or InvalidOperationException)
        {
            // The parser notices an unclosed bracket only on a later line, and may then throw without any position.
            Mark? bracket = open.FirstOrDefault(
                static each => each is SequenceStart { Style: SequenceStyle.Flow } or MappingStart { Style: MappingStyle.Flow })?.Start;
            long line = (bracket ?? (cause as YamlException)?.Start ?? events.LastOrDefault()?.End)?.Line ?? 1;
            throw new FormatException($"line {line} is not valid YAML{(bracket is null ? "" : ", or its bracket is not closed")}", cause);
        }
    }
}
