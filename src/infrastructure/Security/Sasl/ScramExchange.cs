using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Metadata.Security;

namespace KafkaCompatBroker.Security.Sasl;

/// <summary>Finds the stored credential of a user or of a delegation token id; null when there is none.</summary>
public delegate ScramCredential? ScramLookup(string name, bool isTokenId);

/// <summary>The server side of SCRAM (RFC 5802, 7677): both sides prove that they know the password without sending it.</summary>
/// <param name="hash">The mechanism.</param>
/// <param name="find">Looks up credentials.</param>
/// <param name="nonce">The server's random nonce, different for each authentication.</param>
public sealed class ScramExchange(ScramHash hash, ScramLookup find, string nonce) : ISaslExchange
{
    private ScramFirstMessage? _first;
    private ScramCredential? _credential;
    private string _challenge = "";

    public string? ClaimedUser => _first?.User;

    private SaslStep Refusal => SaslStep.Invalid(hash.Mechanism);

    public SaslStep Evaluate(ReadOnlySpan<byte> message)
    {
        string text = Encoding.UTF8.GetString(message);
        return _credential is null ? Challenge(text) : Finish(text, _credential);
    }

    private SaslStep Challenge(string text)
    {
        if (!ScramFirstMessage.TryParse(text, out _first)) return Refusal;
        if (find(_first.User, _first.IsTokenId) is not { } credential) return Refusal;
        if (_first.AuthorizationId.Length > 0 && _first.AuthorizationId != _first.User)
        {
            return SaslStep.Fail("Authentication failed: Client requested an authorization id that is different from username");
        }

        _credential = credential;
        _challenge = $"r={_first.Nonce}{nonce},s={Convert.ToBase64String(credential.Salt)},i={credential.Iterations}";
        return SaslStep.Continue(Encoding.UTF8.GetBytes(_challenge));
    }

    private SaslStep Finish(string text, ScramCredential credential)
    {
        if (!ScramFinalMessage.TryParse(text, out ScramFinalMessage? final) || final.Proof.Length != hash.Bytes) return Refusal;
        // librdkafka before 2.6.1 sends its own nonce twice. The proof still covers the server's nonce.
        string both = _first!.Nonce + nonce;
        if (final.Nonce != both && final.Nonce != _first.Nonce + both) return Refusal;
        string authMessage = $"{_first.Bare},{_challenge},{final.WithoutProof}";
        byte[] clientKey = ScramHash.Xor(final.Proof, hash.Sign(credential.StoredKey, authMessage));
        return CryptographicOperations.FixedTimeEquals(hash.Hash(clientKey), credential.StoredKey)
            ? SaslStep.Done(
                Encoding.UTF8.GetBytes($"v={Convert.ToBase64String(hash.Sign(credential.ServerKey, authMessage))}"), credential.Identity)
            : Refusal;
    }
}
