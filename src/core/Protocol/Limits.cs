namespace KafkaCompatBroker.Protocol;

/// <summary>Every bound that decoding puts on input, with its unit and reason.</summary>
public static class Limits
{
    /// <summary>Longest string in bytes: older versions have a 16-bit length, newer ones keep the bound.</summary>
    public const int StringBytesMax = short.MaxValue;

    /// <summary>Most tagged fields in one struct. No message defines more than a dozen; each costs only two bytes to send.</summary>
    public const int TaggedFieldsMax = 1024;

    /// <summary>
    /// Bytes of objects that decoding may allocate for each byte of the frame. Legitimate messages need up to 8 (many short names); a
    /// malicious frame of two-byte elements would need 50 or more.
    /// </summary>
    public const int ObjectBytesPerFrameByte = 8;

    /// <summary>Bytes of objects that any frame may allocate, so that small frames of short names are accepted.</summary>
    public const int ObjectBytesFloor = 256 * 1024;

    /// <summary>Minimum size in bytes at which a records field is sent by reference instead of being copied.</summary>
    public const int ReferencedBytesMin = 4 * 1024;
}
