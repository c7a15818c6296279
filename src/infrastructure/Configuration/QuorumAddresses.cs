using System.Globalization;
using System.Net;
using KafkaCompatBroker.Metadata.Configs;
using KafkaCompatBroker.Raft;

namespace KafkaCompatBroker.Configuration;

/// <summary>Parses the two properties that say where the controllers are.</summary>
public static class QuorumAddresses
{
    /// <summary>The voters that controller.quorum.voters lists.</summary>
    /// <exception cref="FormatException">An entry is not id@host:port.</exception>
    public static VoterSet ParseVoters(IReadOnlyList<string> texts) => new(texts.Select(ParseVoter));

    /// <summary>One entry of controller.quorum.bootstrap.servers.</summary>
    /// <exception cref="FormatException">It is not host:port.</exception>
    public static DnsEndPoint ParseBootstrapServer(string text) => HostAndPort.Parse(text) is ({ Length: > 0 } host, var port)
        ? new(host, port) : throw new FormatException($"controller.quorum.bootstrap.servers: {text} is not host:port.");

    private static Voter ParseVoter(string text) => text.Split('@', 2) is [var number, var address]
        && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out int id)
        && HostAndPort.Parse(address) is var (host, port)
            ? new(new ReplicaKey(id, DirectoryId.Zero), [new VoterEndpoint("CONTROLLER", host, port)], 0, 0)
            : throw new FormatException($"controller.quorum.voters: {text} is not id@host:port.");
}
