namespace KafkaCompatBroker.Schemas;

/// <summary>Bounds on the memory, stack and time that one schema or one record can take.</summary>
public static class SchemaLimits
{
    /// <summary>Characters of a new schema. Its printed texts may be longer.</summary>
    public const int TextLength = 1024 * 1024;

    /// <summary>Characters of a schema together with all that it references.</summary>
    public const int TotalTextLength = 8 * TextLength;

    /// <summary>Levels of nesting in a schema or in a record.</summary>
    public const int Depth = 100;

    /// <summary>The length of a chain of references.</summary>
    public const int ReferenceDepth = 20;

    /// <summary>Direct and indirect references of one schema.</summary>
    public const int References = 1000;

    /// <summary>Steps of one comparison or validation. Unions and shared definitions can multiply the work of a small schema.</summary>
    public const int Steps = 2_000_000;

    /// <summary>Incompatibilities that one comparison reports.</summary>
    public const int Incompatibilities = 50;

    /// <summary>Characters of a decoded record, unless the caller sets another limit.</summary>
    public const int DecodedLength = 16 * 1024 * 1024;
}
