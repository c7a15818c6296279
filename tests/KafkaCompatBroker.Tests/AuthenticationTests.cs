using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Confluent.Kafka;
using Confluent.Kafka.Admin;

namespace KafkaCompatBroker.Tests;

public sealed class AuthenticationTests
{
    [Fact]
    [Trait("Group", "Slow")]
    public async Task Confluent_Kafka_authenticates_over_tls_with_each_mechanism_and_reports_failures()
    {
        using ECDsa key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        using X509Certificate2 certificate = new CertificateRequest("CN=broker", key, HashAlgorithmName.SHA256)
            .CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddDays(1));
        await using KafkaBroker broker = await KafkaBroker.StartAsync(new KafkaBrokerOptions
        {
            Listeners = "PLAINTEXT://127.0.0.1:0,SASL_SSL://127.0.0.1:0",
            Topics = { new KafkaTopic { Name = "orders" } },
            Properties =
            {
                ["listener.security.protocol.map"] = "PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT,SASL_SSL:SASL_SSL",
                ["ssl.keystore.key"] = key.ExportPkcs8PrivateKeyPem(),
                ["ssl.keystore.certificate.chain"] = certificate.ExportCertificatePem(),
                ["sasl.enabled.mechanisms"] = "PLAIN,SCRAM-SHA-256,SCRAM-SHA-512,OAUTHBEARER",
                ["listener.name.sasl_ssl.plain.sasl.jaas.config"] = "a.PlainLoginModule required user_ann=right;",
                ["listener.name.sasl_ssl.oauthbearer.sasl.jaas.config"] = "a.Module required unsecuredValidatorRequiredScope=right;",
            },
        });
        using IAdminClient admin =
            new AdminClientBuilder(new AdminClientConfig { BootstrapServers = broker.AddressOf("PLAINTEXT") }).Build();
        foreach (ScramMechanism scram in (ScramMechanism[])[ScramMechanism.ScramSha256, ScramMechanism.ScramSha512])
        {
            await admin.AlterUserScramCredentialsAsync([new UserScramCredentialUpsertion
            {
                User = "ann", Password = [.. "right"u8], ScramCredentialInfo = new() { Mechanism = scram, Iterations = 4096 },
            }]);
        }

        foreach (SaslMechanism mechanism in Enum.GetValues<SaslMechanism>().Except([SaslMechanism.Gssapi]))
        {
            Assert.Equal(ErrorCode.NoError, await ProduceAsync(broker, certificate, mechanism, "right"));
            Assert.Equal(ErrorCode.Local_Authentication, await ProduceAsync(broker, certificate, mechanism, "wrong"));
        }
    }

    private static async Task<ErrorCode> ProduceAsync(KafkaBroker broker, X509Certificate2 trusted, SaslMechanism mechanism, string secret)
    {
        TaskCompletionSource<ErrorCode> outcome = new(TaskCreationOptions.RunContinuationsAsynchronously);
        using IProducer<Null, string> producer = new ProducerBuilder<Null, string>(new ProducerConfig
        {
            BootstrapServers = broker.AddressOf("SASL_SSL"),
            SecurityProtocol = SecurityProtocol.SaslSsl,
            SslCaPem = trusted.ExportCertificatePem(),
            SslEndpointIdentificationAlgorithm = SslEndpointIdentificationAlgorithm.None,
            SaslMechanism = mechanism,
            SaslUsername = "ann",
            SaslPassword = secret,
            EnableSaslOauthbearerUnsecureJwt = true,
            SaslOauthbearerConfig = $"principal=ann scope={secret}",
            MessageTimeoutMs = 60_000,
        }).SetErrorHandler((_, error) => outcome.TrySetResult(error.Code)).SetLogHandler(static (_, _) => { }).Build();
        producer.Produce("orders", new Message<Null, string> { Value = "x" }, report => outcome.TrySetResult(report.Error.Code));
        return await outcome.Task;
    }
}
