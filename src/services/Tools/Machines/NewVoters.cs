using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Tools.Machines;

/// <summary>The voters of a quorum that begins again. Each node derives the same directory ids, so none have to be passed around.</summary>
internal static class NewVoters
{
    /// <param name="voters">Each as ID@HOST, with a port if the node's properties do not name that host.</param>
    /// <returns>A value of --initial-controllers.</returns>
    public static string Complete(string[] voters, BrokerConfig node, string clusterId) => string.Join(',', voters.Select(voter =>
    {
        if (voter.Split('@') is not [var number, { Length: > 0 } address]
            || !int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int id))
        {
            throw new ToolFailure($"--voters: expected ID@HOST or ID@HOST:PORT, not {voter}.");
        }

        if (!address.Contains(':', StringComparison.Ordinal))
        {
            address = Array.FindAll(NodeIdentity.Controllers(node), server => ClientProperties.Address(server).Host == address) is [var one]
                ? one : throw new ToolFailure($"--voters: this node's properties do not tell the port of {address}. Write {voter}:PORT.");
        }

        byte[] hash = SHA256.HashData(Encoding.UTF8.GetBytes($"{clusterId} {id}"));
        return $"{id}@{address}:{Uuid.FromBytes(hash.AsSpan(0, Uuid.SizeBytes))}";
    }));
}
