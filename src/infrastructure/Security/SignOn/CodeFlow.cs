using System.Security.Cryptography;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>One log-in by authorization code (RFC 6749, 4.1). It fails as the calls of <see cref="IssuerClient"/> do.</summary>
public sealed class CodeFlow(IssuerClient issuer, string redirectUri, ProofKey key)
{
    /// <summary>Returns the address to open in the browser.</summary>
    public async Task<string> BeginAsync(string state, IReadOnlyDictionary<string, string> parameters)
    {
        Dictionary<string, string> query = new(key.WithChallenge(parameters))
        {
            ["response_type"] = "code",
            ["client_id"] = issuer.Id,
            ["redirect_uri"] = redirectUri,
            ["scope"] = issuer.Scope,
            ["state"] = state,
        };

        // Some issuers demand a nonce. It returns only in the ID token, which is not used: PKCE binds the code to this log-in.
        if (issuer.Scope.Split(' ').Contains("openid")) query.TryAdd("nonce", RandomNumberGenerator.GetHexString(32));
        string endpoint = (await issuer.DiscoverAsync().WithoutHostPool()).Endpoint("authorization_endpoint");
        return endpoint + (endpoint.Contains('?') ? '&' : '?')
            + string.Join('&', query.Select(static pair => $"{pair.Key}={Uri.EscapeDataString(pair.Value)}"));
    }

    /// <param name="response">The query with which the browser has returned. The caller has checked its state.</param>
    public async Task<IssuedTokens> FinishAsync(IReadOnlyList<(string Name, string Value)> response)
    {
        string? Parameter(string name) => response.FirstOrDefault(pair => pair.Name == name).Value;

        if (response.Any(pair => pair.Name == "iss" && pair.Value != issuer.Issuer))
        {
            throw new IssuerRefusedException("invalid_request", $"The response (iss) is of another issuer than {issuer.Issuer}.");
        }

        if (Parameter("code") is not { Length: > 0 } code)
        {
            string details = JsonText.Printable($"{Parameter("error")} {Parameter("error_description")}");
            throw new IssuerRefusedException(Parameter("error") ?? "", $"The issuer has sent no code: {details}");
        }

        try
        {
            Dictionary<string, string> form = key.WithVerifier(new() { ["code"] = code, ["redirect_uri"] = redirectUri });
            return await issuer.GrantAsync("authorization_code", form).WithoutHostPool();
        }
        catch (IssuerRefusedException cause)
        {
            throw new IssuerRefusedException(cause.Error, $"The issuer has given no token for the code. {cause.Message}");
        }
    }
}
