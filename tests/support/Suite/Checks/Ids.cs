using System.Security.Cryptography;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Suite.Checks;

internal static class Ids
{
    public static Uuid Random() => Uuid.FromBytes(RandomNumberGenerator.GetBytes(Uuid.SizeBytes));
}
