using System.Globalization;
using System.Net;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Suite.Targets;

/// <summary>The addresses of a listener, and the properties with which a Java client would connect to it.</summary>
internal sealed class Endpoint : IConnectionSecurity
{
    private readonly NodeSecurity _security;

    /// <exception cref="SuiteException">An address or the security protocol is invalid.</exception>
    public Endpoint(string bootstrap, IReadOnlyDictionary<string, string>? properties = null)
    {
        Bootstrap = bootstrap;
        Servers = [.. bootstrap.Split(',').Select(Parse)];
        Properties = properties ?? new Dictionary<string, string>();
        Protocol = Properties.GetValueOrDefault("security.protocol", "PLAINTEXT").ToUpperInvariant();
        if (Protocol is not ("PLAINTEXT" or "SSL" or "SASL_PLAINTEXT" or "SASL_SSL"))
        {
            throw new SuiteException($"security.protocol is {Protocol}, but must be PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL.");
        }

        Mechanism = Properties.GetValueOrDefault("sasl.mechanism", SaslMechanisms.Kerberos);
        _security = NodeSecurity.From(
            ListenerProperties.OfClient(Properties), Protocol, Mechanism, TimeProvider.System, Console.Error.WriteLine);
    }

    public string Bootstrap { get; }

    public IReadOnlyList<DnsEndPoint> Servers { get; }

    public IReadOnlyDictionary<string, string> Properties { get; }

    public string Protocol { get; }

    public string Mechanism { get; }

    public bool HasTls => Protocol.EndsWith("SSL", StringComparison.Ordinal);

    public bool HasSasl => Protocol.StartsWith("SASL", StringComparison.Ordinal);

    /// <summary>The same listener with another user.</summary>
    public Endpoint As(string mechanism, string user, string password, string options = "") =>
        new(Bootstrap, WithUser(Properties, mechanism, user, password, options));

    public static Dictionary<string, string> WithUser(
        IReadOnlyDictionary<string, string> properties, string mechanism, string user, string password, string options = "")
    {
        string module = mechanism == SaslMechanisms.Plain ? "plain.PlainLoginModule" : "scram.ScramLoginModule";
        return new(properties)
        {
            ["sasl.mechanism"] = mechanism,
            ["sasl.jaas.config"] =
                $"org.apache.kafka.common.security.{module} required username=\"{user}\" password=\"{password}\" {options};",
        };
    }

    public Stream Secure(Stream connection, string host)
    {
        Task<Stream> handshake = _security.SecureAsync(connection, host, CancellationToken.None);
        return Task.WaitAny([handshake], connection.ReadTimeout) == 0
            ? handshake.GetAwaiter().GetResult()
            : throw new TimeoutException($"{host} did not finish the TLS handshake.");
    }

    public ISaslClient? BeginAuthentication(string host) =>
        _security.BeginAuthenticationAsync(host, CancellationToken.None).GetAwaiter().GetResult();

    private static DnsEndPoint Parse(string address)
    {
        int colon = address.LastIndexOf(':');
        return colon > 0 && ushort.TryParse(address[(colon + 1)..], CultureInfo.InvariantCulture, out ushort port)
            ? new DnsEndPoint(address[..colon].Trim(' ', '[', ']'), port)
            : throw new SuiteException($"'{address}' is not an address like localhost:9092.");
    }
}
