using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>
/// The host of an ACL: the wildcard, one address in any spelling, or a CIDR range such as 10.0.0.0/8. Host names are never resolved.
/// </summary>
public readonly struct HostPattern
{
    private readonly string _text;
    private readonly UInt128 _network;
    private readonly UInt128 _mask;
    private readonly int _width;

    public HostPattern(string text)
    {
        _text = text;
        if (!TryParse(text, out _network, out _mask, out _width)) _width = 0;
    }

    /// <summary>Whether a text with a slash is a range that can be read.</summary>
    public static bool IsRange(string text) => TryParseRange(text, out _, out _, out _);

    /// <summary>Addresses that stand for all others: for any client, exactly the same hosts match one of these.</summary>
    public static ClientAddress[] SamplesOf(IEnumerable<string> hosts) =>
        [.. hosts.Concat(["0.0.0.0", "::"]).Distinct().SelectMany(EdgesOf).DistinctBy(static address => address.Text)];

    public bool Matches(ClientAddress client) =>
        ReferenceEquals(_text, AclNames.Wildcard)
        || (_width != 0 ? _width == client.Width && (client.Bits & _mask) == _network : _text == AclNames.Wildcard || _text == client.Text)
        || (client.Alias is { } alias && Matches(alias));

    // What matches can change only at the first address of a host, and after its last.
    private static ClientAddress[] EdgesOf(string host) => TryParse(host, out UInt128 network, out UInt128 mask, out int width)
        ? [ClientAddress.Of(network, width), ClientAddress.Of((network | ~mask) + 1, width)] : [];

    // One address is a range in which all bits count.
    private static bool TryParse(string text, out UInt128 network, out UInt128 mask, out int width)
    {
        if (text.Contains('/', StringComparison.Ordinal)) return TryParseRange(text, out network, out mask, out width);
        ClientAddress only = ClientAddress.Of(text);
        (network, mask, width) = (only.Bits, UInt128.MaxValue, only.Width);
        return only.IsAddress;
    }

    private static bool TryParseRange(string text, out UInt128 network, out UInt128 mask, out int width)
    {
        network = mask = default;
        width = 0;
        int slash = text.IndexOf('/', StringComparison.Ordinal);
        if (slash <= 0 || !int.TryParse(text.AsSpan(slash + 1), NumberStyles.None, CultureInfo.InvariantCulture, out int prefixLength))
        {
            return false;
        }

        string host = text[..slash];
        // .NET reads 10.1 as 10.0.0.1; a range is written with all four numbers.
        if (!IPAddress.TryParse(host, out IPAddress? address)) return false;
        if (address.AddressFamily == AddressFamily.InterNetwork && host.AsSpan().Count('.') != 3) return false;
        width = address.AddressFamily == AddressFamily.InterNetwork ? 32 : 128;
        if (prefixLength > width) return false;
        UInt128 all = width == 32 ? uint.MaxValue : UInt128.MaxValue;
        mask = prefixLength == 0 ? 0 : (all << (width - prefixLength)) & all;
        byte[] bytes = address.GetAddressBytes();
        UInt128 bits = 0;
        foreach (byte candidate in bytes) bits = (bits << 8) | candidate;
        network = bits & mask;
        return true;
    }
}
