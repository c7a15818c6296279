namespace KafkaCompatBroker.Protocol.Records;

/// <summary>One header of a record, read in place.</summary>
public readonly ref struct RecordHeaderView
{
    internal RecordHeaderView(ReadOnlySpan<byte> key, bool hasValue, ReadOnlySpan<byte> value)
    {
        Key = key;
        HasValue = hasValue;
        Value = value;
    }

    /// <summary>The key. It is UTF-8 by convention, which is not validated.</summary>
    public ReadOnlySpan<byte> Key { get; }

    /// <summary>False when the value is null.</summary>
    public bool HasValue { get; }

    /// <summary>The value; empty when null.</summary>
    public ReadOnlySpan<byte> Value { get; }
}
