using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;

namespace KafkaCompatBroker.Security.SignOn;

/// <summary>PKCE (RFC 7636): only the client that has begun a log-in can redeem its code.</summary>
public sealed class ProofKey(string verifier)
{
    public static ProofKey CreateRandom() => new(RandomNumberGenerator.GetHexString(64));

    /// <summary>For the request that begins the log-in.</summary>
    public Dictionary<string, string> WithChallenge(IReadOnlyDictionary<string, string> request) => new(request)
    {
        ["code_challenge"] = Base64Url.EncodeToString(SHA256.HashData(Encoding.ASCII.GetBytes(verifier))),
        ["code_challenge_method"] = "S256",
    };

    /// <summary>For the request that redeems the code.</summary>
    public Dictionary<string, string> WithVerifier(Dictionary<string, string> request) => new(request) { ["code_verifier"] = verifier };
}
