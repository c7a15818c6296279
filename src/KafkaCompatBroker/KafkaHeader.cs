namespace KafkaCompatBroker;

/// <summary>A header of a <see cref="KafkaRecord"/>.</summary>
public sealed class KafkaHeader
{
    /// <summary>The header's key.</summary>
    public required string Key { get; init; }

    /// <summary>The value's bytes, or null.</summary>
    public byte[]? ValueBytes { get; init; }

    /// <summary><see cref="ValueBytes"/> as UTF-8 text.</summary>
    public string? Value
    {
        get => KafkaRecord.Decode(ValueBytes);
        init => ValueBytes = KafkaRecord.Encode(value);
    }
}
