using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Protocol.Messages;

/// <summary>The internal logs whose records have a typed key and a versioned value.</summary>
public enum CoordinatorLog
{
    /// <summary>__consumer_offsets.</summary>
    Group,

    /// <summary>__transaction_state.</summary>
    Transaction,

    /// <summary>__share_group_state.</summary>
    Share,
}

/// <summary>
/// Keys and values of the coordinators' logs. A key is a 16-bit record type and the key itself, a value a 16-bit version and the value.
/// </summary>
public static class CoordinatorRecords
{
    /// <summary>Record type of a key: its first two bytes.</summary>
    /// <exception cref="WireFormatException">The key is shorter.</exception>
    public static short ReadType(ReadOnlyMemory<byte> key)
    {
        var reader = new WireReader(key);
        return reader.ReadInt16();
    }

    /// <summary>
    /// Reads a key; null when its type is unknown. A loader skips such a record, because a newer broker may have written it.
    /// </summary>
    /// <exception cref="WireFormatException">The bytes are not a key of their type.</exception>
    public static IMessage? ReadKey(CoordinatorLog log, ReadOnlyMemory<byte> key)
    {
        var reader = new WireReader(key);
        short type = reader.ReadInt16();
        return log switch
        {
            CoordinatorLog.Group => GroupRecordTypes.ReadKey(type, ref reader),
            CoordinatorLog.Transaction => TransactionRecordTypes.ReadKey(type, ref reader),
            _ => ShareRecordTypes.ReadKey(type, ref reader),
        };
    }

    /// <summary>Reads the value that belongs to a key of <paramref name="type"/>; null when the type is not known.</summary>
    /// <exception cref="WireFormatException">The bytes are not such a value in a known version.</exception>
    public static IMessage? ReadValue(CoordinatorLog log, short type, ReadOnlyMemory<byte> value)
    {
        var reader = new WireReader(value);
        short version = reader.ReadInt16();
        return log switch
        {
            CoordinatorLog.Group => GroupRecordTypes.ReadValue(type, ref reader, version),
            CoordinatorLog.Transaction => TransactionRecordTypes.ReadValue(type, ref reader, version),
            _ => ShareRecordTypes.ReadValue(type, ref reader, version),
        };
    }

    /// <summary>Makes a key with its type.</summary>
    /// <exception cref="ArgumentException">The message is not a key of this log.</exception>
    public static byte[] WriteKey(CoordinatorLog log, IMessage key)
    {
        using var buffer = new WireBuffer();
        WriteKey(buffer, log, key);
        return buffer.ToArray();
    }

    /// <inheritdoc cref="WriteKey(CoordinatorLog, IMessage)"/>
    public static void WriteKey(WireBuffer buffer, CoordinatorLog log, IMessage key)
    {
        short type = log switch
        {
            CoordinatorLog.Group => GroupRecordTypes.TypeOf(key),
            CoordinatorLog.Transaction => TransactionRecordTypes.TypeOf(key),
            _ => ShareRecordTypes.TypeOf(key),
        };
        if (type < 0)
        {
            throw new ArgumentException($"{key.GetType().Name} is not a key of the {log} log", nameof(key));
        }

        buffer.WriteInt16(type);
        key.Write(buffer, version: 0);
    }

    /// <summary>Makes a value with its version.</summary>
    public static byte[] WriteValue(IMessage value, short version)
    {
        using var buffer = new WireBuffer();
        WriteValue(buffer, value, version);
        return buffer.ToArray();
    }

    /// <inheritdoc cref="WriteValue(IMessage, short)"/>
    public static void WriteValue(WireBuffer buffer, IMessage value, short version)
    {
        buffer.WriteInt16(version);
        value.Write(buffer, version);
    }

    /// <summary>The bytes of a key and of its value, which may be null.</summary>
    public static long SizeOf(IMessage key, IMessage? value, short version) =>
        sizeof(short) + key.Size(version: 0) + (value is null ? 0L : sizeof(short) + (long)value.Size(version));
}
