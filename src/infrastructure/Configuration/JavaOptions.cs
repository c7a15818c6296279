using System.Collections;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Protocol.Types;

namespace KafkaCompatBroker.Configuration;

/// <summary>The system properties (-DNAME=VALUE) that the Java virtual machine of Apache Kafka would have.</summary>
public static partial class JavaOptions
{
    public const string JaasFile = "java.security.auth.login.config";
    public const string TrustStore = "javax.net.ssl.trustStore";
    public const string TrustStorePassword = "javax.net.ssl.trustStorePassword";
    public const string TrustStoreType = "javax.net.ssl.trustStoreType";
    public const string CheckRevocation = "com.sun.net.ssl.checkRevocation";
    public const string AllowedOAuthUrls = "org.apache.kafka.sasl.oauthbearer.allowed.urls";
    public const string HttpProxyHost = "http.proxyHost";
    public const string HttpProxyPort = "http.proxyPort";
    public const string HttpsProxyHost = "https.proxyHost";
    public const string HttpsProxyPort = "https.proxyPort";
    public const string NonProxyHosts = "http.nonProxyHosts";

    private const string ServerOnlyVariable = "EXTRA_ARGS";

    // In the order in which Java and Kafka's scripts apply them: the last value of a property counts.
    private static readonly string[] Variables =
    [
        "JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "KAFKA_HEAP_OPTS", "KAFKA_JVM_PERFORMANCE_OPTS", "KAFKA_GC_LOG_OPTS", "KAFKA_JMX_OPTS",
        "KAFKA_LOG4J_OPTS", "KAFKA_OPTS", ServerOnlyVariable, "_JAVA_OPTIONS",
    ];

    /// <summary>
    /// The system properties that control authentication and trust for a node or a tool. The host adds them to the other properties.
    /// </summary>
    public static IReadOnlyList<string> SecurityNames { get; } =
    [
        JaasFile, TrustStore, TrustStorePassword, TrustStoreType, CheckRevocation, AllowedOAuthUrls,
        HttpProxyHost, HttpProxyPort, HttpsProxyHost, HttpsProxyPort, NonProxyHosts,
    ];

    /// <summary>The value of the last -DNAME= among some options, or null.</summary>
    public static string? Find(string? options, string name) => Split(options ?? "")
        .SelectMany(static option => option is ['@', .. var path] ? ReadArgumentFile(path) : [option])
        .LastOrDefault(option => option.StartsWith($"-D{name}=", StringComparison.Ordinal))?[$"-D{name}=".Length..];

    /// <summary>Every option that the Java virtual machine of a server would get, each once.</summary>
    public static IEnumerable<string> OfServer(IDictionary environment) =>
        Variables.SelectMany(name => Split(environment[name] as string ?? "")).Distinct();

    /// <summary>The value that a system property would have in a server, or null.</summary>
    public static string? OfServer(IDictionary environment, string name) =>
        Last(Variables.Select(variable => environment[variable] as string), name);

    /// <summary>Those of <see cref="SecurityNames"/> that are set in an environment.</summary>
    /// <param name="environment">Variables by name.</param>
    /// <param name="isServer">False for tools, whose scripts do not read EXTRA_ARGS.</param>
    public static Dictionary<string, string> ForSecurity(IDictionary environment, bool isServer)
    {
        Dictionary<string, string> found = new(StringComparer.Ordinal);
        string?[] options =
            Variables.Where(name => isServer || name != ServerOnlyVariable).ToArray(name => environment[name] as string);
        foreach (string name in SecurityNames)
        {
            if (Last(options, name) is { } value) found[name] = value;
        }

        if (!found.ContainsKey(JaasFile) && (Last(options, "user.home") ?? environment["HOME"] as string) is { } home
            && Path.Combine(home, ".java.login.config") is var ofUser && File.Exists(ofUser))
        {
            found[JaasFile] = ofUser;
        }

        return found;
    }

    /// <summary>A system property in the environment of this process, or one of those that Java sets itself for paths.</summary>
    public static string? OfProcess(string name) => Last(Variables.Select(Environment.GetEnvironmentVariable), name) ?? name switch
    {
        "user.home" => Environment.GetFolderPath(Environment.SpecialFolder.UserProfile),
        "user.dir" => Environment.CurrentDirectory,
        "user.name" => Environment.UserName,
        "java.io.tmpdir" => Path.TrimEndingDirectorySeparator(Path.GetTempPath()),
        "/" or "file.separator" => Path.DirectorySeparatorChar.ToString(),
        _ => null,
    };

    private static string? Last(IEnumerable<string?> variables, string name) =>
        variables.Select(options => Find(options, name)).LastOrDefault(static value => value is not null);

    // Quotes preserve spaces within an option and are removed.
    private static IEnumerable<string> Split(string options) => options.Length == 0 ? []
        : Option().Matches(options)
            .Select(static option => string.Concat(option.Groups["text"].Captures.Select(static part => part.Value)));

    /// <exception cref="BrokerConfigException">The file cannot be read. Java does not start then either.</exception>
    private static IEnumerable<string> ReadArgumentFile(string path)
    {
        try
        {
            return File.ReadAllLines(path).SelectMany(static line => Split(line).TakeWhile(static option => !option.StartsWith('#')));
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw new BrokerConfigException($"The Java option @{path} names a file that cannot be read: {cause.Message}");
        }
    }

    [GeneratedRegex("""(?:"(?<text>[^"]*)"|'(?<text>[^']*)'|(?<text>\S))+""")]
    private static partial Regex Option();
}
