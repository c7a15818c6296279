using System.Net;
using System.Text;
using KafkaCompatBroker.Configuration;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Security.SignOn;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>
/// How a client gets a token from sasl.oauthbearer.token.endpoint.url: from a file, with its id and secret (KIP-768), or with an assertion
/// (RFC 7523), which is the grant itself or replaces the secret.
/// </summary>
internal sealed class TokenGrant
{
    private const string Mechanism = SaslMechanisms.OAuth;
    private const string IdProperty = "sasl.oauthbearer.client.credentials.client.id";
    private const string SecretProperty = "sasl.oauthbearer.client.credentials.client.secret";

    private readonly IssuerEndpoint _endpoint;
    private readonly Dictionary<string, string> _form = new(StringComparer.Ordinal) { ["grant_type"] = "client_credentials" };
    private readonly (string Field, Func<string> Make)? _assertion;
    private readonly string? _basic;
    private readonly Func<Task<string>>? _readLogIn;

    /// <exception cref="BrokerConfigException">A property is missing or cannot be read.</exception>
    public TokenGrant(ListenerProperties properties, JaasModule module, TimeProvider time, Action<string> warn)
    {
        _endpoint = new IssuerEndpoint(properties, "sasl.oauthbearer.token.endpoint.url", module, warn)
        {
            BackoffMs = properties.Number("sasl.login.retry.backoff.ms", Mechanism),
            BackoffMsMax = properties.Number("sasl.login.retry.backoff.max.ms", Mechanism),
        };
        if (_endpoint.IsFile && properties.IsClient && module.IsOn(TokenFiles.RefreshOption))
        {
            _readLogIn = () => new TokenFiles(_endpoint.LocalPath, time).ReadAsync(properties, warn);
        }

        if (_endpoint.IsFile) return;
        if (Either("sasl.oauthbearer.scope", "scope") is { Length: > 0 } scope) _form["scope"] = scope;
        string? id = Either(IdProperty, "clientId");
        Func<string>? assertion = ClientAssertion.From(properties, time);
        if (properties.ClassName("sasl.oauthbearer.jwt.retriever.class", Mechanism) == "JwtBearerJwtRetriever")
        {
            _form["grant_type"] = "urn:ietf:params:oauth:grant-type:jwt-bearer";
            _assertion =
                ("assertion", assertion ?? throw new BrokerConfigException($"JwtBearerJwtRetriever needs {ClientAssertion.Needs}."));
        }
        else if (assertion is not null)
        {
            _form["client_assertion_type"] = "urn:ietf:params:oauth:client-assertion-type:jwt-bearer";
            if (id is not null) _form["client_id"] = id;
            _assertion = ("client_assertion", assertion);
        }
        else if (id is not null && Either(SecretProperty, "clientSecret") is { } secret)
        {
            _basic = Convert.ToBase64String(Encoding.UTF8.GetBytes(properties.IsOn("sasl.oauthbearer.header.urlencode", Mechanism)
                ? $"{WebUtility.UrlEncode(id)}:{WebUtility.UrlEncode(secret)}" : $"{id}:{secret}"));
            _endpoint.Secrets = [_basic, secret];
        }
        else
        {
            throw new BrokerConfigException($"{_endpoint.Name} needs {IdProperty} and {SecretProperty}, or {ClientAssertion.Needs}.");
        }

        string? Either(string property, string option) => (properties.Text(property, Mechanism) ?? module.Option(option))?.Trim();
    }

    /// <exception cref="IOException">The issuer returned no token; the message quotes only its error and error_description.</exception>
    public async Task<string> FetchAsync()
    {
        try
        {
            string response = await (_readLogIn?.Invoke() ?? _endpoint.SendAsync(Fill)).WithoutHostPool();
            if (_endpoint.IsFile) return response.Trim();
            var fields = JsonText.ObjectOf(Encoding.UTF8.GetBytes(response));
            return fields.Text("access_token") ?? fields.Text("id_token") ?? throw new FormatException("the response has no access_token");
        }
        catch (Exception cause) when (OperatorInput.IsUnreadable(cause))
        {
            throw new IOException($"{_endpoint.Name}: {cause.Message}", cause);
        }
    }

    private void Fill(HttpRequestMessage request)
    {
        request.Method = HttpMethod.Post;
        Dictionary<string, string> form = new(_form);
        if (_assertion is var (field, make)) _endpoint.Secrets = [form[field] = make()];
        request.Content = new FormUrlEncodedContent(form);
        if (_basic is not null) request.Headers.Authorization = new("Basic", _basic);
    }
}
