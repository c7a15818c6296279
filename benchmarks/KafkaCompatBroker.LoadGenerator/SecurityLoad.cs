using System.Diagnostics;
using System.Net.Sockets;
using System.Text;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.LoadGenerator;

/// <summary>
/// Measures TLS handshakes and SASL authentication, one connection after another, and creates ACLs for the authorizer to search.
/// </summary>
internal static class SecurityLoad
{
    private const int AclsPerRequest = 1_000;

    public static LoadResult Connect(LoadOptions options)
    {
        ConnectFor(options.WarmupSeconds, options);
        double cpuMs = options.BrokerPids.Sum(ProcessCpu.Ms);
        long start = Stopwatch.GetTimestamp();
        return new LoadResult
        {
            Requests = ConnectFor(options.Seconds, options),
            Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds,
            BrokerCpuMs = options.BrokerPid is null ? null : options.BrokerPids.Sum(ProcessCpu.Ms) - cpuMs,
        };
    }

    /// <summary>Allows all principals to use TOPIC-0, TOPIC-1 and so on; every second ACL is prefixed.</summary>
    public static LoadResult CreateAcls(LoadOptions options)
    {
        using var client = new WireClient(options.Bootstrap);
        IEnumerable<CreateAclsRequest.AclCreation> acls =
            from number in Enumerable.Range(0, options.Topics)
            select new CreateAclsRequest.AclCreation
            {
                ResourceType = (sbyte)AclResourceType.Topic,
                ResourceName = $"{options.Topic}-{number}",
                ResourcePatternType = (sbyte)(number % 2 == 0 ? AclPatternType.Literal : AclPatternType.Prefixed),
                Principal = AclNames.AnyUser,
                Host = AclNames.Wildcard,
                Operation = (sbyte)AclOperation.All,
                PermissionType = (sbyte)AclPermission.Allow,
            };
        long start = Stopwatch.GetTimestamp();
        int refused = acls.Chunk(AclsPerRequest).Sum(some => client.Call(
            new CreateAclsRequest { Creations = some }, 3).Results.Count(static result => result.ErrorCode != ErrorCode.None));
        return new LoadResult { Records = options.Topics, Errors = refused, Seconds = Stopwatch.GetElapsedTime(start).TotalSeconds };
    }

    private static long ConnectFor(double seconds, LoadOptions options)
    {
        (long start, byte[]? certificate) = (Stopwatch.GetTimestamp(), options.Certificate);
        return Task.WhenAll(Enumerable.Range(0, options.Connections).Select(_ => Task.Factory.StartNew(
            Repeat, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default))).GetAwaiter().GetResult().Sum();

        long Repeat()
        {
            (long count, byte[]? clientKey) = (0, null);
            for (; Stopwatch.GetElapsedTime(start).TotalSeconds < seconds; count++)
            {
                using WireClient client = new WireClient(options.Bootstrap).Secure(certificate);
                // Closed connections that linger would use up the ports.
                client.Socket.LingerState = new LingerOption(true, 0);
                client.Call(new ApiVersionsRequest(), 0);
                if (options.User is var (name, password)) Authenticate(client, name, password, ref clientKey);
            }

            return count;
        }
    }

    // Salts the password only once: salting takes the client many times as long as the whole exchange takes the broker.
    private static void Authenticate(WireClient client, string name, string password, ref byte[]? clientKey)
    {
        ScramHash hash = ScramHash.Sha256;
        client.Call(new SaslHandshakeRequest { Mechanism = hash.Mechanism }, 1);
        string first = $"n={name},r=load";
        string challenge = Say(client, "n,," + first);
        if (challenge.Split(',') is not [var nonce, var salt, var rounds]) throw new IOException("the challenge cannot be read");
        clientKey ??= hash.Sign(hash.Salt(password, Convert.FromBase64String(salt[2..]), int.Parse(rounds[2..], null)), "Client Key");
        byte[] proof = ScramHash.Xor(clientKey, hash.Sign(hash.Hash(clientKey), $"{first},{challenge},c=biws,{nonce}"));
        Say(client, $"c=biws,{nonce},p={Convert.ToBase64String(proof)}");
    }

    private static string Say(WireClient client, string message)
    {
        SaslAuthenticateResponse response = client.Call(new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes(message) }, 2);
        return response.ErrorCode == ErrorCode.None
            ? Encoding.UTF8.GetString(response.AuthBytes.Span) : throw new IOException(response.ErrorMessage);
    }
}
