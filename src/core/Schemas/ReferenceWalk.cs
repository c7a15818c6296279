using static System.FormattableString;

namespace KafkaCompatBroker.Schemas;

/// <summary>The text of a referenced schema, under the name by which it is referenced.</summary>
internal sealed record NamedText(string Name, string Text);

/// <summary>Collects the direct and indirect references of a schema, within the limits.</summary>
internal sealed class ReferenceWalk(string type, Func<SchemaReference, SchemaSource?> find)
{
    private readonly OrderedDictionary<string, SchemaSource> _found = [];
    private readonly HashSet<string> _names = [];
    private long _textLength;

    /// <summary>Returns each name once, after the schemas that it references itself.</summary>
    public static IReadOnlyList<NamedText> Collect(SchemaSource source, Func<SchemaReference, SchemaSource?> find)
    {
        ReferenceWalk walk = new(source.Type, find);
        walk.Visit(source, depth: 0);
        OrderedDictionary<string, NamedText> ordered = [];
        HashSet<string> started = [];
        foreach (string name in walk._found.Keys) Place(name);
        return [.. ordered.Values];

        // A schema may be listed before one that it uses.
        void Place(string name)
        {
            if (!started.Add(name)) return;
            foreach (SchemaReference used in walk._found[name].References) Place(used.Name);
            ordered.Add(name, new NamedText(name, walk._found[name].Text));
        }
    }

    private void Visit(SchemaSource source, int depth)
    {
        CountText(source.Text);

        // The names of one level are reserved first, so that a direct reference takes precedence over an indirect one of the same name.
        foreach (SchemaReference reference in source.References.Where(reference => _names.Add(reference.Name)).ToList())
        {
            if (_names.Count > SchemaLimits.References)
            {
                throw new InvalidSchemaException($"The schema has more than {SchemaLimits.References} direct and indirect references.");
            }

            if (depth >= SchemaLimits.ReferenceDepth)
            {
                throw new InvalidSchemaException($"The references are more than {SchemaLimits.ReferenceDepth} levels deep.");
            }

            SchemaSource referenced = Find(reference);
            Visit(referenced, depth + 1);
            _found.Add(reference.Name, referenced);
        }
    }

    private SchemaSource Find(SchemaReference reference)
    {
        string place =
            Invariant($"The reference '{reference.Name}' names version {reference.Version} of the subject '{reference.Subject}'");
        SchemaSource referenced = find(reference) ?? throw new InvalidSchemaException($"{place}, which does not exist. Register it first.");
        return referenced.Type == type ? referenced : throw new InvalidSchemaException($"{place}, which is {referenced.Type}, not {type}.");
    }

    private void CountText(string text)
    {
        if ((_textLength += text.Length) > SchemaLimits.TotalTextLength) throw InvalidSchemaException.TooLargeInAll();
    }
}
