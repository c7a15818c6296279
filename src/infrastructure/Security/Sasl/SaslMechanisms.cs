namespace KafkaCompatBroker.Security.Sasl;

/// <summary>The mechanisms of SASL by Kafka's names; those of SCRAM are in <see cref="ScramHash"/>.</summary>
public static class SaslMechanisms
{
    public const string Plain = "PLAIN";
    public const string OAuth = "OAUTHBEARER";
    public const string Kerberos = "GSSAPI";

    /// <summary>Amazon MSK's own mechanism. Only the tools use it, as clients.</summary>
    public const string MskIam = "AWS_MSK_IAM";

    /// <summary>All supported mechanisms, for error messages.</summary>
    public const string Listed = $"{Plain}, SCRAM-SHA-256, SCRAM-SHA-512, {OAuth} or {Kerberos}";

    /// <summary>The class name suffix of a mechanism's login module in a JAAS file.</summary>
    public static string ModuleOf(string mechanism) => mechanism switch
    {
        Plain => ".PlainLoginModule",
        OAuth => ".OAuthBearerLoginModule",
        Kerberos => ".Krb5LoginModule",
        MskIam => ".IAMLoginModule",
        _ => ".ScramLoginModule",
    };
}
