using System.Net;
using KafkaCompatBroker.Metadata.Configs;
using static KafkaCompatBroker.Configuration.PropertyValues;

namespace KafkaCompatBroker.Configuration;

/// <summary>The properties of single sign-on at the console. It is no record, because a record's text would show the secret.</summary>
public sealed class SignOnConfig
{
    public const string DefaultScope = "openid offline_access";

    public static readonly AddedProperty<Uri?> UrlProperty = new(
        "console.url", ParseUrl,
        "The URL at which browsers reach the console, such as `https://kafka.example.com/console/`. It must use HTTPS, except on "
        + "loopback, and its host is added to `console.hosts`");

    public static readonly AddedProperty<string?> ClientIdProperty = new(
        "console.oidc.client.id", static text => text,
        "The console's OIDC client ID. Setting it enables [single sign-on](../how-to/company-identity.md) with the issuer in "
        + "`sasl.oauthbearer.expected.issuer` of the console's listener");

    private static readonly AddedProperty<string?> SecretProperty = new(
        "console.oidc.client.secret", static text => text,
        "The console's OIDC client secret. If it is not set, the console acts as a public client")
    { Type = ConfigType.Password };

    private static readonly AddedProperty<string> ScopeProperty = new(
        "console.oidc.scope", static text => text.Contains(',') ? throw Expected("blanks between the scopes") : text,
        "The scopes to request, separated by spaces")
    { Default = DefaultScope };

    private static readonly AddedProperty<Dictionary<string, string>?> ParametersProperty = new(
        "console.oidc.parameters", ParseParameters,
        "Additional parameters for the authorization request, as a query string such as `audience=kafka&prompt=consent`");

    private static readonly string[] OwnParameters =
    [
        "client_id", "client_secret", "redirect_uri", "response_type", "response_mode", "scope", "state", "code_challenge",
        "code_challenge_method",
    ];

    public static IReadOnlyList<AddedProperty> Properties { get; } =
        [UrlProperty, ClientIdProperty, SecretProperty, ScopeProperty, ParametersProperty];

    /// <summary>It ends with a slash.</summary>
    public required Uri Url { get; init; }

    public required string ClientId { get; init; }

    public required string? Secret { get; init; }

    public required string Scope { get; init; }

    public required IReadOnlyDictionary<string, string> Parameters { get; init; }

    /// <exception cref="FormatException">They are malformed, or one would replace a parameter on which the log-in depends.</exception>
    public static Dictionary<string, string> ParseParameters(string text)
    {
        Dictionary<string, string> parameters = [];
        foreach (string pair in text.Split('&', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (pair.Split('=') is not [{ Length: > 0 } name, var value] || !parameters.TryAdd(name, WebUtility.UrlDecode(value)))
            {
                throw Expected("NAME=VALUE&NAME=VALUE, each name once, and the values encoded as in a URL");
            }

            if (OwnParameters.Contains(name)) throw new FormatException($"{name} cannot be set here.");
        }

        return parameters;
    }

    /// <summary>Null if sign-on is off.</summary>
    internal static SignOnConfig? Read(IReadOnlyDictionary<string, string> properties)
    {
        if (ClientIdProperty.Read(properties) is not { } id)
        {
            AddedProperty? lone = Properties.Except([UrlProperty])
                .FirstOrDefault(property => !string.IsNullOrWhiteSpace(properties.GetValueOrDefault(property.Name)));
            return lone is null ? null : throw new BrokerConfigException($"{lone} needs {ClientIdProperty}.");
        }

        // Otherwise the mistake shows only as the issuer's refusal, when the first person signs on.
        if (Properties.FirstOrDefault(property => ConfigProviders.IsVariable(properties.GetValueOrDefault(property.Name))) is { } unknown)
        {
            throw new BrokerConfigException($"{unknown} is a variable without a value. Name its provider in config.providers, and set it.");
        }

        return new()
        {
            Url = UrlProperty.Read(properties)
                ?? throw new BrokerConfigException($"{ClientIdProperty} needs {UrlProperty}, to which the issuer sends browsers back."),
            ClientId = id,
            Secret = SecretProperty.Read(properties),
            Scope = ScopeProperty.Read(properties),
            Parameters = ParametersProperty.Read(properties) ?? [],
        };
    }

    private static Uri ParseUrl(string text) => Uri.TryCreate(text.TrimEnd('/') + "/", UriKind.Absolute, out Uri? url)
        && url is { UserInfo: "", Query: "", Fragment: "" } and ({ Scheme: "https" } or { Scheme: "http", IsLoopback: true })
            ? url : throw Expected("an address such as https://kafka.example.com/console/; only one on loopback may do without HTTPS");
}
