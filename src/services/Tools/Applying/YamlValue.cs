using YamlDotNet.Core;
using YamlDotNet.Core.Events;

namespace KafkaCompatBroker.Tools.Applying;

/// <summary>A value of a YAML document with its line: text, a list, a mapping, or none of them for null.</summary>
internal sealed record YamlValue(long Line)
{
    // Far more than a file of apply needs, and little for the stack.
    private const int DepthMax = 20;

    public string? Text { get; private init; }

    public List<YamlValue>? Items { get; private init; }

    public List<(YamlValue Key, YamlValue Value)>? Entries { get; private init; }

    public bool IsNull => Text is null && Items is null && Entries is null;

    /// <summary>Whether YAML reads a word as null unless it has quotes.</summary>
    public static bool MeansNull(string word) => word is "" or "~" or "null" or "Null" or "NULL";

    /// <exception cref="FormatException">The text is not one YAML document. The message begins with the line.</exception>
    public static YamlValue Parse(string text)
    {
        List<ParsingEvent> events = YamlText.Parse(text);
        if (events.OfType<DocumentStart>().Skip(1).FirstOrDefault() is { } second) throw Refuse(second, "begins a second document");
        Queue<ParsingEvent> rest = new(events.SkipWhile(static each => each is StreamStart or DocumentStart));
        return rest.Peek() is StreamEnd ? new(1) : Read(rest, [], depth: 0);
    }

    private static YamlValue Read(Queue<ParsingEvent> rest, Dictionary<AnchorName, YamlValue> anchors, int depth)
    {
        ParsingEvent next = rest.Dequeue();
        if (next is AnchorAlias alias)
        {
            return anchors.GetValueOrDefault(alias.Value) ?? throw Refuse(next, $"uses the unknown anchor {alias.Value}");
        }

        NodeEvent node = (NodeEvent)next;
        if (!node.Tag.IsEmpty) throw Refuse(next, $"has the tag {node.Tag}, and tags are not supported");
        if (depth > DepthMax) throw Refuse(next, "is nested too deeply");
        YamlValue value = new(next.Start.Line);
        if (next is Scalar scalar)
        {
            value = value with { Text = scalar.Style == ScalarStyle.Plain && MeansNull(scalar.Value) ? null : scalar.Value };
        }
        else
        {
            List<YamlValue> parts = [];
            while (rest.Peek() is not (SequenceEnd or MappingEnd)) parts.Add(Read(rest, anchors, depth + 1));
            value = rest.Dequeue() is SequenceEnd ? value with { Items = parts }
                : value with { Entries = [.. parts.Chunk(2).Select(static pair => (pair[0], pair[1]))] };
        }

        if (!node.Anchor.IsEmpty) anchors[node.Anchor] = value;
        return value;
    }

    private static FormatException Refuse(ParsingEvent place, string problem) => new($"line {place.Start.Line} {problem}");
}
