namespace KafkaCompatBroker.Protocol.Records;

/// <summary>Records or compressed data are malformed. This is the only exception that invalid record bytes can cause.</summary>
public sealed class RecordFormatException : Exception
{
    /// <summary>Creates the exception with a description of the problem.</summary>
    public RecordFormatException(string message)
        : base(message)
    {
    }

    /// <summary>Creates the exception for a problem that another library detected.</summary>
    public RecordFormatException(string message, Exception cause)
        : base(message, cause)
    {
    }
}
