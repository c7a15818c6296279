using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Storage.Checkpoints;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>kafka-broker login: gets a person's tokens, and writes client properties that use them.</summary>
internal static class LoginTool
{
    public const string PropertiesFileName = "client.properties";
    public const string TokenFileName = "access-token";

    private const string Heading = "# Written by kafka-broker login, which keeps the properties that you add.";
    private const string Package = "org.apache.kafka.common.security.oauthbearer";
    private const string Jaas = "sasl.jaas.config";
    private const string TokenUrl = "sasl.oauthbearer.token.endpoint.url";

    public static CommandGroup Commands { get; } = new(
        "login",
        """
        logs you in at an OpenID Connect issuer, with a code that you confirm in any browser.
        It writes the tokens, and client.properties for --command-config. The tools of this folder refresh the tokens.
        """,
        [
            new("issuer", "URL", "REQUIRED: the expected issuer of the cluster's listener."),
            new("client-id", "ID", "REQUIRED: a public client of the issuer."),
            new("browser", null, "Uses a browser on this machine instead of a code, for an issuer that blocks the device flow."),
            new("redirect-uri", "URL",
                $"Implies --browser; by default {BrowserFlow.DefaultRedirectUri}. Without a port, a free one is used."),
            new("scope", "SCOPES", $"Separated by blanks; by default {SignOnConfig.DefaultScope}.") { MayBeEmpty = true },
            new("parameter", "NAME=VALUE", "A further parameter of the request, such as audience=kafka. May be repeated."),
            new("issuer-ca", "FILE", "The CA of the issuer's certificate, in PEM; by default the system's CAs."),
            new("directory", "DIRECTORY", "Where to write; by default .kafka-broker in your home directory."),
            Option.Property with { Help = "A property to write, such as a truststore. security.protocol defaults to SASL_SSL." },
        ],
        Run);

    private static int Run(ToolContext context, GivenOptions given)
    {
        string issuer = given.Required("issuer");
        if (!Uri.TryCreate(issuer, UriKind.Absolute, out Uri? url) || url.Scheme is not ("https" or "http"))
        {
            throw given.Refuse("--issuer must be a URL that begins with https:");
        }

        if (url is { Scheme: "http", IsLoopback: false }) context.Log("WARN", "Without HTTPS, others on the network can read your tokens.");
        try
        {
            LogIn(context, given, issuer, given.Required("client-id"));
            return 0;
        }
        catch (Exception cause) when (cause is IOException or UnauthorizedAccessException or FormatException or ArgumentException)
        {
            throw new ToolFailure($"The login has failed: {cause.Message}");
        }
    }

    public static string DirectoryOf(ToolContext context, GivenOptions given) => given.Value("directory") ?? Path.Combine(
        (context.Environment["HOME"] ?? context.Environment["USERPROFILE"]) as string ?? throw given.Missing("directory"), ".kafka-broker");

    public static ListenerProperties WithSystemProperties(ToolContext context, Dictionary<string, string> properties) =>
        ListenerProperties.OfClient(context.SystemProperties.UnionBy(properties, static pair => pair.Key).ToDictionary());

    private static void LogIn(ToolContext context, GivenOptions given, string issuer, string clientId)
    {
        Dictionary<string, string> request = SignOnConfig.ParseParameters(string.Join(
            '&', given.Values("parameter").Select(static pair => string.Join('=', pair.Split('=', 2).Select(Uri.EscapeDataString)))));
        request["scope"] = given.Value("scope") ?? SignOnConfig.DefaultScope;
        string directory = CreateDirectory(context, given);
        string file = Path.Combine(directory, PropertiesFileName);
        string tokenFile = Path.Combine(directory, TokenFileName);
        Dictionary<string, string> properties = PropertiesFor(given, file, tokenFile);
        IssuerClient client = new(issuer, clientId, WithSystemProperties(context, properties), problem => context.Log("WARN", problem))
        {
            Resource = request.GetValueOrDefault("resource"),
            Scope = request["scope"],
        };

        string? redirectUri = given.Value("redirect-uri") ?? (given.Has("browser") ? BrowserFlow.DefaultRedirectUri : null);
        IssuedTokens tokens = redirectUri is null ? DeviceFlow.Run(context, client, request)
            : BrowserFlow.RunAsync(context, client, request, redirectUri).GetAwaiter().GetResult();
        if (tokens.EndsAtMs <= 0)
        {
            throw new ToolFailure("The issuer's access token is no JWT. Name the cluster's API with --scope or --parameter audience=NAME.");
        }

        new TokenFiles(tokenFile, context.Time).SaveAsync(client, tokens).GetAwaiter().GetResult();
        Update(file, properties);
        context.Say($"You are logged in. Give the tools this option:\n  --command-config {ShellText.Quote(file)}");
        context.Say("Apache Kafka's own tools also need this, and do not refresh the token:\n"
            + $"  export KAFKA_OPTS={ShellText.Quote($"-D{JavaOptions.AllowedOAuthUrls}={properties[TokenUrl]}")}");
        if (tokens.Refresh is not null) return;
        context.Log("WARN", $"The issuer has given no refresh token, so the login expires at {context.LocalTime(tokens.EndsAtMs)}.");
    }

    private static string CreateDirectory(ToolContext context, GivenOptions given)
    {
        string path = DirectoryOf(context, given);
        return (OperatingSystem.IsWindows() ? Directory.CreateDirectory(path)
            : Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute)).FullName;
    }

    private static Dictionary<string, string> PropertiesFor(GivenOptions given, string file, string tokenFile)
    {
        if (File.Exists(file) && !File.ReadLines(file).Contains(Heading))
        {
            throw new ToolFailure($"{file} is not from this command, and is left alone. Choose another --directory.");
        }

        Dictionary<string, string> properties = PropertyArguments.Read(File.Exists(file) ? file : null);
        properties.TryAdd("security.protocol", "SASL_SSL");
        properties["sasl.mechanism"] = "OAUTHBEARER";
        properties["sasl.login.callback.handler.class"] = $"{Package}.OAuthBearerLoginCallbackHandler";
        properties.TryAdd(Jaas, $"{Package}.OAuthBearerLoginModule required {TokenFiles.RefreshOption}=\"true\";");
        properties[TokenUrl] = "file:///" + string.Join('/', tokenFile.TrimStart('/').Split(Path.DirectorySeparatorChar)
            .Select(static part => Uri.EscapeDataString(part).Replace("%3A", ":", StringComparison.Ordinal)));
        properties = PropertyArguments.Merge(properties, given.Values(Option.Property.Name));
        if (given.Value("issuer-ca") is { } authority) properties[Jaas] = WithTrust(JaasText.ReadModule(properties[Jaas]), authority);
        return properties;
    }

    private static string WithTrust(JaasModule module, string authority)
    {
        const string Store = "ssl.truststore.";
        Dictionary<string, string> options = new(module.Options.Where(static each => !each.Key.StartsWith(Store, StringComparison.Ordinal)))
        {
            [$"{Store}type"] = "PEM",
            [$"{Store}location"] = Path.GetFullPath(authority),
        };
        return JavaText.Of(module with { Options = options });
    }

    // The lines of all other properties stay as the user wrote them, and so do comments.
    private static void Update(string file, Dictionary<string, string> properties)
    {
        bool exists = File.Exists(file);
        Dictionary<string, string> changed = new(properties.Except(PropertyArguments.Read(exists ? file : null)));
        if (changed.Count == 0) return;
        string kept = !exists ? Heading : PropertiesText.Without(JavaProperties.ReadText(file), changed.Keys);
        string added = PropertiesText.Lines(changed);
        string target = (exists ? File.ResolveLinkTarget(file, returnFinalTarget: true)?.FullName : null) ?? file;
        TokenFiles.WritePrivately(target, PropertiesText.Encode($"{kept.TrimEnd('\r', '\n')}\n\n{added}"));
    }
}
