using System.Text;

namespace KafkaCompatBroker.Schemas.Protobuf.Text;

/// <summary>Parses <c>name = value</c>, where the value may be a message in Protobuf's text format.</summary>
internal static class OptionParser
{
    /// <summary>Each level indents all lines below it in the canonical text.</summary>
    public const int DepthMax = 20;

    public static ProtoOption Parse(ProtoTokens tokens)
    {
        StringBuilder name = new();
        int parts = 0;
        do
        {
            if (parts++ > 0) name.Append('.');
            name.Append(tokens.Skip("(") ? Enclosed(tokens, "(", ")") : tokens.Identifier());
        }
        while (tokens.Skip("."));
        tokens.Expect("=");
        return new ProtoOption(name.ToString(), Value(tokens, parts));
    }

    private static string Enclosed(ProtoTokens tokens, string open, string close)
    {
        string name = tokens.QualifiedName();
        tokens.Expect(close);
        return open + name + close;
    }

    private static OptionValue Value(ProtoTokens tokens, int depth)
    {
        if (depth > DepthMax) throw tokens.Reject($"The option has more than {DepthMax} levels");
        if (tokens.IsString) return new OptionValue.Quoted(tokens.String());
        if (tokens.Skip("{")) return Message(tokens, "}", depth);
        if (tokens.Skip("<")) return Message(tokens, ">", depth);
        if (!tokens.Skip("[")) return new OptionValue.Word(tokens.Word());
        List<OptionValue> items = [];
        while (!tokens.Skip("]"))
        {
            if (items.Count > 0) tokens.Expect(",");
            items.Add(Value(tokens, depth + 1));
        }

        return new OptionValue.List(items);
    }

    private static OptionValue.Message Message(ProtoTokens tokens, string close, int depth)
    {
        List<ProtoOption> fields = [];
        while (!tokens.Skip(close))
        {
            string name = tokens.Skip("[") ? Enclosed(tokens, "[", "]") : tokens.Identifier();
            tokens.Skip(":");
            fields.Add(new ProtoOption(name, Value(tokens, depth + 1)));
            if (!tokens.Skip(",")) tokens.Skip(";");
        }

        return new OptionValue.Message(fields);
    }
}
