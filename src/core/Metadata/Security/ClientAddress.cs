using System.Buffers;
using System.Buffers.Binary;
using System.Globalization;
using System.Net;
using System.Net.Sockets;

namespace KafkaCompatBroker.Metadata.Security;

/// <summary>
/// A client's address as ACLs see it: the text that Java prints (IPv6 in full, IPv4 clients of a dual socket as IPv4), and its bits.
/// </summary>
public sealed class ClientAddress
{
    private static readonly SearchValues<char> IPv6Characters = SearchValues.Create("0123456789abcdefABCDEF:");

    private static readonly SearchValues<char> ZoneCharacters =
        SearchValues.Create("ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789_.-");

    private ClientAddress(string text, UInt128 bits, int width)
    {
        Text = text;
        Bits = bits;
        Width = width;
    }

    /// <summary>A client from ::1 on a listener on localhost. The ACLs of both loopback addresses apply to it.</summary>
    public static ClientAddress BothLoopbacks { get; } = new("127.0.0.1", 0x7F000001, 32) { Alias = Of(IPAddress.IPv6Loopback) };

    public string Text { get; }

    /// <summary>False for a text that is no IP address, such as a host name.</summary>
    public bool IsAddress => Width != 0;

    internal ClientAddress? Alias { get; private init; }

    /// <summary>The address as a number.</summary>
    internal UInt128 Bits { get; }

    /// <summary>32 or 128; 0 when it is no IP address.</summary>
    internal int Width { get; }

    public static ClientAddress Of(IPAddress address)
    {
        if (address.IsIPv4MappedToIPv6) address = address.MapToIPv4();
        byte[] bytes = address.GetAddressBytes();
        if (address.AddressFamily == AddressFamily.InterNetwork)
        {
            return new ClientAddress(address.ToString(), BinaryPrimitives.ReadUInt32BigEndian(bytes), 32);
        }

        IEnumerable<string> groups = Enumerable.Range(0, 8).Select(
            group => BinaryPrimitives.ReadUInt16BigEndian(bytes.AsSpan(group * 2)).ToString("x", CultureInfo.InvariantCulture));
        string zone = address.ScopeId == 0 ? "" : $"%{address.ScopeId}";
        return new ClientAddress(string.Join(':', groups) + zone, BinaryPrimitives.ReadUInt128BigEndian(bytes), 128);
    }

    /// <summary>
    /// Reads any spelling of an IP address as Kafka reads the host of an ACL, and ignores an IPv6 zone. Any other text stays as it is.
    /// </summary>
    public static ClientAddress Of(string text) =>
        (ParseIPv4(text) ?? ParseIPv6(text)) is { } address ? Of(address) : new(text, default, 0);

    public override string ToString() => Text;

    internal static ClientAddress Of(UInt128 bits, int width)
    {
        byte[] bytes = new byte[16];
        BinaryPrimitives.WriteUInt128BigEndian(bytes, bits);
        return Of(new IPAddress(bytes.AsSpan(bytes.Length - (width / 8))));
    }

    // IPAddress.TryParse would read 010 as an octal number, and accept 10.1 and 0x7f.0.0.1.
    private static IPAddress? ParseIPv4(string text)
    {
        if (text.AsSpan().Count('.') != 3) return null;
        byte[] bytes = new byte[4];
        foreach ((int at, string part) in text.Split('.').Index())
        {
            if (!part.All(char.IsAsciiDigit) || !byte.TryParse(part, CultureInfo.InvariantCulture, out bytes[at])) return null;
        }

        return new(bytes);
    }

    // IPAddress.TryParse would accept brackets and a port, and look up a zone among this machine's interfaces.
    private static IPAddress? ParseIPv6(string text)
    {
        string[] parts = text.Split('%', 2);
        if (parts is [_, var zone] && (zone == "" || zone.AsSpan().ContainsAnyExcept(ZoneCharacters))) return null;
        int tailAt = parts[0].LastIndexOf(':') + 1;
        (string head, string tail) = (parts[0][..tailAt], parts[0][tailAt..]);
        IPAddress? embedded = ParseIPv4(tail);
        return tailAt > 0 && !(embedded is null ? parts[0] : head).AsSpan().ContainsAnyExcept(IPv6Characters)
            && IPAddress.TryParse(head + (embedded?.ToString() ?? tail), out IPAddress? address) ? address : null;
    }
}
