using System.Buffers.Binary;
using System.Security.Cryptography;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Suite.Targets;

namespace KafkaCompatBroker.Suite.Scenarios;

/// <summary>SASL, the users of SCRAM, and delegation tokens.</summary>
internal static class AuthenticationScenarios
{
    private const string Password = "a password";
    private const int Iterations = 4096;
    private const long HourMs = 3_600_000;

    public static IEnumerable<Check> Checks =>
    [
        .. Check.Versions(Feature.Authentication, Authenticate, ApiKey.SaslHandshake, ApiKey.SaslAuthenticate),
        .. Check.Versions(Feature.Authentication, ScramUsers, ApiKey.AlterUserScramCredentials, ApiKey.DescribeUserScramCredentials),
        .. Check.Versions(
            Feature.Tokens, Token, ApiKey.CreateDelegationToken, ApiKey.RenewDelegationToken, ApiKey.ExpireDelegationToken,
            ApiKey.DescribeDelegationToken),
    ];

    /// <summary>Creates a user of SCRAM-SHA-256 (mechanism 1) or SCRAM-SHA-512 (2), and waits until it can connect.</summary>
    public static Endpoint CreateUser(Session session, string user, sbyte mechanism = 1)
    {
        byte[] salt = RandomNumberGenerator.GetBytes(16);
        byte[] salted = mechanism == 1
            ? Rfc2898DeriveBytes.Pbkdf2(Password, salt, Iterations, HashAlgorithmName.SHA256, SHA256.HashSizeInBytes)
            : Rfc2898DeriveBytes.Pbkdf2(Password, salt, Iterations, HashAlgorithmName.SHA512, SHA512.HashSizeInBytes);
        session.Call(
            new AlterUserScramCredentialsRequest
            {
                Upsertions = [new() { Name = user, Mechanism = mechanism, Iterations = Iterations, Salt = salt, SaltedPassword = salted }],
            });
        Endpoint endpoint = session.Own.Secured.As(mechanism == 1 ? "SCRAM-SHA-256" : "SCRAM-SHA-512", user, Password);
        session.Until(() => session.True(IsAccepted(session, endpoint)));
        return endpoint;
    }

    private static void Authenticate(Session session)
    {
        Endpoint endpoint = session.Target.Own?.Secured ?? session.Target.Client;
        if (!endpoint.HasSasl) throw new CheckSkippedException("needs a listener with SASL, and --command-config");
        using (Unauthenticated refused = new(session, endpoint))
        {
            var response = session.Send(new SaslHandshakeRequest { Mechanism = "NONE" }, refused.Route);
            session.Equal(ErrorCode.UnsupportedSaslMechanism, response.ErrorCode);
            session.True(response.Mechanisms.Contains(endpoint.Mechanism));
        }

        using Unauthenticated connection = new(session, endpoint);
        connection.Authenticate();
        session.True(session.Metadata([], connection.Route).Brokers.Length > 0);
        // A wrong password could lock somebody's account.
        if (session.Target.Own is null || session.Version(ApiKey.SaslHandshake) == 0) return;
        using Unauthenticated wrong = new(session, endpoint.As(SaslMechanisms.Plain, FolderBroker.Administrator, "wrong"));
        session.Refused(ErrorCode.SaslAuthenticationFailed, wrong.Authenticate);
    }

    private static void ScramUsers(Session session)
    {
        foreach (sbyte mechanism in (sbyte[])[1, 2])
        {
            string user = session.Target.NewName();
            Endpoint endpoint = CreateUser(session, user, mechanism);
            session.True(!IsAccepted(session, endpoint.As(endpoint.Mechanism, user, "wrong")));
            session.Until(() => session.Same([(mechanism, Iterations)], Described(user)));
            session.Call(new AlterUserScramCredentialsRequest { Deletions = [new() { Name = user, Mechanism = mechanism }] });
            session.Until(() => session.Refused(ErrorCode.ResourceNotFound, () => Described(user)));
            session.Until(() => session.True(!IsAccepted(session, endpoint)));
        }

        IEnumerable<(sbyte, int)> Described(string user) =>
            session.Call(
                new DescribeUserScramCredentialsRequest { Users = [new() { Name = user }] })
                .Results.Single().CredentialInfos.Select(credential => (credential.Mechanism, credential.Iterations));
    }

    private static void Token(Session session)
    {
        Route owner = session.To(session.Own.Secured);
        CreateDelegationTokenRequest creation = new() { MaxLifetimeMs = 2 * HourMs };
        session.Refused(ErrorCode.DelegationTokenRequestNotAllowed, () => session.Call(creation));
        var token = session.Call(creation, owner);
        session.Equal((FolderBroker.Administrator, 2 * HourMs), (token.PrincipalName, token.MaxTimestampMs - token.IssueTimestampMs));
        Endpoint holder = session.Own.Secured.As("SCRAM-SHA-256", token.TokenId, Convert.ToBase64String(token.Hmac.Span), "tokenauth=true");
        session.Until(() => session.True(IsAccepted(session, holder)));

        long renewedMs = session.Call(
            new RenewDelegationTokenRequest { Hmac = token.Hmac, RenewPeriodMs = HourMs }, owner).ExpiryTimestampMs;
        session.True(renewedMs >= token.IssueTimestampMs + HourMs && renewedMs < token.MaxTimestampMs);
        session.Until(() => session.Same([renewedMs], Expiries()));

        session.Call(new ExpireDelegationTokenRequest { Hmac = token.Hmac, ExpiryTimePeriodMs = -1 }, owner);
        session.Until(() => session.Same([], Expiries()));
        session.Until(() => session.True(!IsAccepted(session, holder)));

        IEnumerable<long> Expiries() =>
            session.Call(new DescribeDelegationTokenRequest { Owners = null }, owner)
            .Tokens.Where(described => described.TokenId == token.TokenId).Select(described => described.ExpiryTimestamp);
    }

    private static bool IsAccepted(Session session, Endpoint endpoint)
    {
        try
        {
            session.Target.Connect(endpoint).Dispose();
            return true;
        }
        catch (ServerErrorException refusal) when (refusal.Code == ErrorCode.SaslAuthenticationFailed)
        {
            return false;
        }
    }

    /// <summary>A connection with TLS, if the listener has it, on which the check does the SASL exchange itself.</summary>
    private sealed class Unauthenticated : IConnectionSecurity, IDisposable
    {
        private readonly Session _session;
        private readonly Endpoint _endpoint;
        private readonly ServerConnection _connection;
        private Stream _stream = Stream.Null;

        public Unauthenticated(Session session, Endpoint endpoint)
        {
            (_session, _endpoint) = (session, endpoint);
            _connection = session.Target.Connect(endpoint, this);
        }

        public Route Route => () => _connection;

        public Stream Secure(Stream connection, string host) => _stream = _endpoint.Secure(connection, host);

        public ISaslClient? BeginAuthentication(string host) => null;

        public void Authenticate()
        {
            ISaslClient client = _endpoint.BeginAuthentication(_connection.Address.Host)!;
            _session.Call(new SaslHandshakeRequest { Mechanism = client.Mechanism }, Route);
            for (byte[]? message = client.First(); message is not null;)
            {
                message = client.Next(_session.Version(ApiKey.SaslHandshake) == 0
                    ? ExchangeWithoutHeader(message)
                    : _session.Call(new SaslAuthenticateRequest { AuthBytes = message }, Route).AuthBytes.Span);
            }
        }

        public void Dispose() => _connection.Dispose();

        // After version 0 of the handshake, the messages of the mechanism are frames of their own.
        private byte[] ExchangeWithoutHeader(byte[] message)
        {
            byte[] length = new byte[sizeof(int)];
            BinaryPrimitives.WriteInt32BigEndian(length, message.Length);
            _stream.Write([.. length, .. message]);
            _stream.ReadExactly(length);
            byte[] response = new byte[checked((ushort)BinaryPrimitives.ReadInt32BigEndian(length))];
            _stream.ReadExactly(response);
            return response;
        }
    }
}
