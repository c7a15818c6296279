using System.Text.Json;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.SignOn;

namespace KafkaCompatBroker.Tools.Security;

/// <summary>The device authorization grant (RFC 8628): the user confirms a code in any browser, while the tool polls the issuer.</summary>
internal static class DeviceFlow
{
    private const int IntervalSeconds = 5;
    private const int SecondsMax = 3_600;

    /// <exception cref="IOException">The issuer cannot be reached, or refuses.</exception>
    public static IssuedTokens Run(ToolContext context, IssuerClient issuer, Dictionary<string, string> request)
    {
        // Keycloak demands PKCE in this flow too if the client enforces it. Others ignore parameters that they do not know (RFC 8628, 3.1).
        ProofKey key = ProofKey.CreateRandom();
        JsonElement begun = issuer.PostAsync("device_authorization_endpoint", key.WithChallenge(request)).GetAwaiter().GetResult();
        string Field(string name) => begun.Text(name) ?? throw new ToolFailure($"The response of {issuer.Issuer} has no {name}.");
        int? Seconds(string name) => begun.TryGetProperty(name, out JsonElement value) && int.TryParse($"{value}", out int seconds)
            ? Math.Clamp(seconds, 1, SecondsMax) : null;

        string code = Field("device_code");
        string address = begun.Text("verification_uri_complete") ?? begun.Text("verification_url") ?? Field("verification_uri");
        context.Say($"Open {JsonText.Printable(address)} in a browser, and confirm the code {JsonText.Printable(Field("user_code"))}");
        context.Say("If the issuer blocks this flow, run the command again with --browser.");
        long endsAtMs = context.NowMs + ((Seconds("expires_in") ?? SecondsMax) * 1000L);
        for (int interval = Seconds("interval") ?? IntervalSeconds; context.NowMs < endsAtMs;)
        {
            if (context.Stop.WaitHandle.WaitOne(TimeSpan.FromSeconds(interval))) throw new ToolFailure("The login was cancelled.");
            try
            {
                return issuer.GrantAsync("urn:ietf:params:oauth:grant-type:device_code", key.WithVerifier(new() { ["device_code"] = code }))
                    .GetAwaiter().GetResult();
            }
            catch (IOException cause) when (cause is not IssuerRefusedException { IsFinal: true })
            {
                if (cause is not IssuerRefusedException) context.Log("WARN", cause.Message);
                if (cause is not IssuerRefusedException { Error: "authorization_pending" }) interval += IntervalSeconds;
            }
        }

        throw new ToolFailure("The code has expired before it was confirmed. Run the command again.");
    }
}
