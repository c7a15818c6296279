namespace KafkaCompatBroker.Schemas;

/// <summary>A schema cannot be parsed, or exceeds one of the <see cref="SchemaLimits"/>. The message is written for its author.</summary>
public sealed class InvalidSchemaException(string message) : Exception(message)
{
    /// <summary>Whether the schema was refused for its size, for which the registry's API has an error code of its own.</summary>
    public bool IsTooLarge { get; init; }

    internal static InvalidSchemaException TooLargeInAll() =>
        new($"With full names and references, the schema is longer than {SchemaLimits.TotalTextLength} characters.") { IsTooLarge = true };
}

/// <summary>Bytes or JSON do not match their schema. The message names the field.</summary>
public sealed class InvalidPayloadException(string message) : Exception(message)
{
    /// <summary>The beginning of the JSON, if the record was only longer than the caller allowed.</summary>
    public string? DecodedStart { get; init; }
}
