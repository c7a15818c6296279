using System.Globalization;
using System.Net;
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
    public static DnsEndPoint ParseBootstrapServer(string text)
    {
        var colon = text.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(text.AsSpan(colon + 1), out var port)
            ? new DnsEndPoint(text[..colon].Trim('[', ']'), port)
            : throw new FormatException($"controller.quorum.bootstrap.servers: {text} is not host:port.");
    }

    private static Voter ParseVoter(string text)
    {
        var at = text.IndexOf('@', StringComparison.Ordinal);
        var colon = text.LastIndexOf(':');
        if (at <= 0 || colon <= at || !int.TryParse(text.AsSpan(0, at), NumberStyles.None, CultureInfo.InvariantCulture, out var id) ||
            !ushort.TryParse(text.AsSpan(colon + 1), NumberStyles.None, CultureInfo.InvariantCulture, out var port))
        {
            throw new FormatException($"controller.quorum.voters: {text} is not id@host:port.");
        }

        return new Voter(
            new ReplicaKey(id, DirectoryId.Zero), [new VoterEndpoint("CONTROLLER", text[(at + 1)..colon].Trim('[', ']'), port)], 0, 0);
    }
}
