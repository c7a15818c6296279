namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The mechanisms of SASL by Kafka's names; those of SCRAM are in <see cref="ScramHash"/>.</summary>
public static class SaslMechanisms
{
    public const string Plain = "PLAIN";
    public const string OAuth = "OAUTHBEARER";
    public const string Kerberos = "GSSAPI";

    /// <summary>All of them, for who names another.</summary>
    public const string Listed = $"{Plain}, SCRAM-SHA-256, SCRAM-SHA-512, {OAuth} or {Kerberos}";

    /// <summary>How the name of the Java class ends whose options in a JAAS file are those of a mechanism.</summary>
    public static string ModuleOf(string mechanism) => mechanism switch
    {
        Plain => ".PlainLoginModule",
        OAuth => ".OAuthBearerLoginModule",
        Kerberos => ".Krb5LoginModule",
        _ => ".ScramLoginModule",
    };
}
