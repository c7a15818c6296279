using System.Buffers.Text;
using System.Security.Cryptography;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Security.OAuth;
using KafkaCompatBroker.Security.Sasl;

namespace KafkaCompatBroker.Broker.Tests.Security;

/// <summary>Authentication with credentials that expire: delegation tokens and OAuth tokens.</summary>
public sealed class TokenTests
{
    private const string Handler = "org.apache.kafka.common.security.oauthbearer.OAuthBearerValidatorCallbackHandler";

    [Fact]
    public async Task A_delegation_token_authenticates_as_its_owner_until_it_is_expired()
    {
        await using TestBroker broker = await SecuredBroker.StartAsync(("delegation.token.secret.key", "of the cluster"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Topic, "orders");
        using TestClient ann = await broker.ConnectAsync("CLIENTS");
        await ann.AuthenticateAsync(new PlainClient("ann", "secret"));
        CreateDelegationTokenResponse created = await CreateAsync(ann);
        Assert.Equal(ErrorCode.None, created.ErrorCode);

        using TestClient holder = await broker.ConnectAsync("CLIENTS");
        SaslAuthenticateResponse logIn = await holder.AuthenticateAsync(Holder(created));
        Assert.Equal(ErrorCode.None, logIn.ErrorCode);
        Assert.InRange(logIn.SessionLifetimeMs, 1, created.ExpiryTimestampMs - created.IssueTimestampMs);
        Assert.Equal(ErrorCode.None, await holder.DescribeOrdersAsync());
        Assert.Equal(ErrorCode.DelegationTokenRequestNotAllowed, (await CreateAsync(holder)).ErrorCode);

        using TestClient bob = await broker.ConnectAsync("CLIENTS");
        await bob.AuthenticateAsync(new PlainClient("bob", "secret"));
        Assert.Equal(ErrorCode.DelegationTokenOwnerMismatch, await EndAsync(bob, created));
        Assert.Equal(ErrorCode.None, await EndAsync(ann, created));
        using TestClient late = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await late.AuthenticateAsync(Holder(created))).ErrorCode);
    }

    [Fact]
    public async Task A_delegation_token_may_live_for_ever()
    {
        const string Never = "9223372036854775807";
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("delegation.token.secret.key", "k"), ("delegation.token.max.lifetime.ms", Never), ("delegation.token.expiry.time.ms", Never),
            ("connections.max.reauth.ms", Never));
        using TestClient ann = await broker.ConnectAsync("CLIENTS");
        await ann.AuthenticateAsync(new PlainClient("ann", "secret"));
        CreateDelegationTokenResponse created = await CreateAsync(ann);
        Assert.Equal((long.MaxValue, long.MaxValue), (created.ExpiryTimestampMs, created.MaxTimestampMs));
        Assert.Equal("ann", await broker.PrincipalOfAsync(Holder(created)));
    }

    [Fact]
    public async Task A_token_of_the_issuer_authenticates_its_subject()
    {
        using RSA key = RSA.Create(2048);
        using RSA other = RSA.Create(2048);
        string keys = Path.GetTempFileName();
        RSAParameters shown = key.ExportParameters(includePrivateParameters: false);
        (string modulus, string exponent) = (Base64Url.EncodeToString(shown.Modulus), Base64Url.EncodeToString(shown.Exponent));
        await File.WriteAllTextAsync(keys, $$"""{"keys":[{"kty":"RSA","kid":"k1","n":"{{modulus}}","e":"{{exponent}}"}]}""");
        await using TestBroker broker = await SecuredBroker.StartAsync(
            ("sasl.enabled.mechanisms", "OAUTHBEARER"), ("sasl.oauthbearer.jwks.endpoint.url", new Uri(keys).AbsoluteUri),
            ("listener.name.clients.oauthbearer.sasl.server.callback.handler.class", Handler),
            ("sasl.oauthbearer.expected.audience", "kafka"), ("sasl.oauthbearer.allow.unverified.issuer", "true"));
        await broker.CreateTopicAsync("orders");
        await broker.AllowAsync("User:ann", AclOperation.Describe, AclResourceType.Topic, "orders");

        using TestClient client = await broker.ConnectAsync("CLIENTS");
        SaslAuthenticateResponse response = await client.AuthenticateAsync(new OAuthClient(Token(key), []));
        Assert.Equal((ErrorCode.None, 0), (response.ErrorCode, response.AuthBytes.Length));
        Assert.True(response.SessionLifetimeMs > 0);
        Assert.Equal(ErrorCode.None, await client.DescribeOrdersAsync());

        using TestClient forger = await broker.ConnectAsync("CLIENTS");
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await forger.AuthenticateAsync(new OAuthClient(Token(other), []))).ErrorCode);
        File.Delete(keys);
    }

    private static ScramClient Holder(CreateDelegationTokenResponse token) =>
        new(ScramHash.Sha256, token.TokenId, Convert.ToBase64String(token.Hmac.Span), "nonce", isToken: true);

    private static Task<CreateDelegationTokenResponse> CreateAsync(TestClient client) =>
        client.CallAsync(new CreateDelegationTokenRequest { OwnerPrincipalName = null, OwnerPrincipalType = null, MaxLifetimeMs = -1 }, 3);

    private static async Task<ErrorCode> EndAsync(TestClient client, CreateDelegationTokenResponse token) =>
        (await client.CallAsync(new ExpireDelegationTokenRequest { Hmac = token.Hmac, ExpiryTimePeriodMs = -1 }, 2)).ErrorCode;

    private static string Token(RSA key)
    {
        string claims = $$"""{"sub":"ann","aud":"kafka","iat":0,"exp":{{DateTimeOffset.UtcNow.AddMinutes(5).ToUnixTimeSeconds()}}}""";
        string signed = $"{Encode("""{"alg":"RS256","kid":"k1"}""")}.{Encode(claims)}";
        byte[] signature = key.SignData(Encoding.UTF8.GetBytes(signed), HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        return $"{signed}.{Base64Url.EncodeToString(signature)}";
    }

    private static string Encode(string json) => Base64Url.EncodeToString(Encoding.UTF8.GetBytes(json));
}
