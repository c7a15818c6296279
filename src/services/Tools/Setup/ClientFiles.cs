using System.Security.Cryptography;

namespace KafkaCompatBroker.Tools.Setup;

/// <summary>The files with which Java and librdkafka clients log in as one user.</summary>
/// <param name="Authority">In PEM; null without TLS, and for the authorities of the system.</param>
internal sealed record ClientFiles(string User, string Password, string Servers, string? Authority)
{
    public const string DefaultMechanism = "SCRAM-SHA-512";
    public const string LoginModule = "org.apache.kafka.common.security.scram.ScramLoginModule";

    private const int PasswordDigits = 32;

    public string Protocol { get; init; } = "SASL_SSL";

    public string Mechanism { get; init; } = DefaultMechanism;

    /// <summary>It has the authority inside, so that it can be copied alone.</summary>
    public string ForJava => $"""
        # For Java clients, for --command-config of the tools, and for {ClusterConnection.Variable}.
        {Common}
        sasl.jaas.config={PropertiesText.Escape(JaasOf(User, Password))}

        """ + (Authority is null ? ""
        : $"ssl.truststore.type=PEM\nssl.truststore.certificates={Authority.Trim().ReplaceLineEndings("\\n\\\n  ")}\n");

    public string AuthorityFile => $"{User}.ca.pem";

    private string Common => $"bootstrap.servers={Servers}\nsecurity.protocol={Protocol}\nsasl.mechanism={Mechanism}";

    public static string JaasOf(string user, string password) =>
        $"{LoginModule} required username={Json.Quote(user)} password={Json.Quote(password)};";

    public static string NewPassword() => RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true);

    /// <summary>The names and the contents of the files, for a directory.</summary>
    public IEnumerable<(string Name, string Text)> For(string directory)
    {
        if (Authority is not null) yield return (AuthorityFile, Authority);
        string trust = Authority is null ? ""
            : $"# On another machine, name your copy of this file.\nssl.ca.location={Path.Combine(directory, AuthorityFile)}\n";
        yield return (
            $"{User}.librdkafka.properties",
            $"# For kcat -F and other clients of librdkafka.\n{Common}\nsasl.username={User}\nsasl.password={Password}\n{trust}");
        yield return ($"{User}.properties", ForJava);
    }
}
