namespace KafkaCompatBroker.Protocol.Wire;

/// <summary>Learns of the memory that decoding or encoding is about to allocate, and throws to refuse it.</summary>
public interface IMemoryAccount
{
    /// <param name="elements">The array elements among the decoded bytes. Each will cause work and a part of the response.</param>
    void Charge(long bytes, int elements = 0);
}
