using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Storage;

/// <summary>
/// New ids for clusters and directories: random (UUID version 4), never reserved, never mistaken for an option of a command.
/// </summary>
public static class RandomId
{
    /// <summary>A new id.</summary>
    public static Uuid Next()
    {
        Span<byte> bytes = stackalloc byte[Uuid.SizeBytes];
        while (true)
        {
            // The kernel's random bytes. RandomNumberGenerator would load OpenSSL: 3.5 MiB on a node that has no other use for it.
            _ = Guid.NewGuid().TryWriteBytes(bytes, bigEndian: true, out _);
            var id = Uuid.FromBytes(bytes);
            if (!id.IsReserved && !id.ToString().StartsWith('-')) return id;
        }
    }
}
