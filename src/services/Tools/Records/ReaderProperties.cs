namespace KafkaCompatBroker.Tools.Records;

/// <summary>Finds the reader properties that <c>produce</c> would ignore, which would change what it writes.</summary>
internal static class ReaderProperties
{
    private static readonly string[] Flags = ["parse.key", "parse.headers", "ignore.error"];
    private static readonly string[] OfLines =
        [.. Flags, "key.separator", "headers.delimiter", "headers.separator", "headers.key.separator", "null.marker"];
    private static readonly string[] OfKeyOrValue =
        ["schema", "schema.id", "schema.file", "schema.full.name", "refs", "subject.name.strategy"];
    private static readonly string[] OfSchemas =
    [
        "key.serializer", "use.schema.id", "use.latest.version", "auto.register", "auto.register.schemas", "normalize.schemas",
        "json.fail.invalid.schema", RegistryProperties.ConvertsLogicalTypes,
        .. OfKeyOrValue.SelectMany(static name => (string[])[$"key.{name}", $"value.{name}"]),
    ];

    /// <summary>A file may serve other programs too, and Confluent's readers have more properties, so these only get a warning.</summary>
    /// <param name="properties">Those of the file and of the command line.</param>
    /// <param name="typed">The names on the command line.</param>
    /// <exception cref="ToolFailure">The standard reader was given a property that it cannot obey.</exception>
    public static void Check(
        ToolContext context, IReadOnlyDictionary<string, string> properties, ICollection<string> typed, bool hasSchemaReader)
    {
        foreach ((string name, string value) in properties)
        {
            if (FindProblem(name, value, hasSchemaReader) is not { } problem) continue;
            if (!hasSchemaReader && typed.Contains(name)) throw new ToolFailure(problem);
            context.Log("WARN", problem);
        }
    }

    private static string? FindProblem(string name, string value, bool hasSchemaReader)
    {
        if (Flags.Contains(name) && !bool.TryParse(value, out _)) return $"{name} must be true or false, not '{value}'.";
        if (OfLines.Contains(name)) return null;
        if (OfSchemas.Contains(name) || RegistryProperties.IsOfConnection(name))
        {
            return hasSchemaReader ? null : $"The property {name} needs a reader for schemas, such as "
                + "--line-reader io.confluent.kafka.formatter.AvroMessageReader.";
        }

        return $"The reader does not know the property {name}. --help lists its properties, and those of the producer go into "
            + "--command-property.";
    }
}
