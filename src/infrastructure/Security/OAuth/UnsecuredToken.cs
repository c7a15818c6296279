using System.Globalization;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Protocol.Types;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Security.OAuth;

/// <summary>The unsigned token that a client builds from the unsecuredLogin* options of its login module (KIP-255).</summary>
public static class UnsecuredToken
{
    /// <exception cref="FormatException">The options name no principal, or a number is invalid.</exception>
    public static string Of(JaasModule module, long wallClockMs)
    {
        JsonObject claims = [];
        foreach ((string name, string text) in module.OptionsUnder("unsecuredLoginStringClaim_")) claims[name] = text;
        foreach ((string name, string text) in module.OptionsUnder("unsecuredLoginNumberClaim_")) claims[name] = Number(text);
        // A list begins with the character that separates its items.
        foreach ((string name, string text) in module.OptionsUnder("unsecuredLoginListClaim_"))
        {
            claims[name] = new JsonArray(text.Length < 2 ? [] : text[1..].Split(text[0]).ToArray(static item => (JsonNode)item));
        }

        string subject = module.Option("unsecuredLoginPrincipalClaimName") ?? "sub";
        if (!claims.ContainsKey(subject)) throw new FormatException($"the option unsecuredLoginStringClaim_{subject} is missing");
        claims["iat"] = wallClockMs / 1000;
        claims["exp"] = (wallClockMs / 1000.0) + Number(module.Option("unsecuredLoginLifetimeSeconds") ?? "3600");
        return JwtToken.Compose(new JsonObject { ["alg"] = JwtToken.Unsigned }, claims, static _ => []);
    }

    private static double Number(string text) => double.TryParse(text, CultureInfo.InvariantCulture, out double number)
        && double.IsFinite(number) ? number : throw new FormatException($"{text} is no number");
}
