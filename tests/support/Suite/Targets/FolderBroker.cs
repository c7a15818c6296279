using System.Diagnostics;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Security.Sasl;
using KafkaCompatBroker.Testing;

namespace KafkaCompatBroker.Suite.Targets;

/// <summary>
/// One node on loopback, started by the scripts of a folder, ours or Apache Kafka's. Both get the same properties: two log directories,
/// an authorizer, a plaintext listener, and one with TLS and SASL.
/// </summary>
internal sealed class FolderBroker : IDisposable
{
    public const string ClusterId = "MkU3OEVBNTcwNTJENDM2Qg";
    public const string Administrator = "admin";
    public const int NodeId = 1;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(3);

    private readonly ScratchDirectory _scratch = new();
    private readonly string _password = RandomNumberGenerator.GetHexString(24);
    private readonly string _home;
    private readonly string _log;
    private Process? _process;

    /// <param name="home">The folder.</param>
    /// <param name="log">The file for the broker's output.</param>
    public FolderBroker(string home, string log)
    {
        (_home, _log) = (home, log);
        WriteCertificate();
        Dictionary<string, string> tls = new()
        {
            ["security.protocol"] = "SASL_SSL",
            ["ssl.truststore.type"] = "PEM",
            ["ssl.truststore.location"] = _scratch["certificate.pem"],
        };
        Secured = new Endpoint($"localhost:{Ports.Next()}", Endpoint.WithUser(tls, SaslMechanisms.Plain, Administrator, _password));
    }

    public Endpoint Plain { get; } = new($"localhost:{Ports.Next()}");

    public Endpoint Controller { get; } = new($"localhost:{Ports.Next()}");

    /// <summary>The listener with TLS and SASL, as a super user.</summary>
    public Endpoint Secured { get; }

    public string DataDirectory => _scratch["data"];

    /// <summary>Formats and starts the node, and waits until it accepts clients.</summary>
    public void Start(CancellationToken token)
    {
        if (!File.Exists(Folders.Script(_home, "kafka-server-start")))
        {
            throw new SuiteException($"{_home} is not the folder of a broker: it has no bin/kafka-server-start.sh.");
        }

        string properties = _scratch.Write("server.properties", Properties());
        File.WriteAllText(_log, "");
        using (Process format = Run("kafka-storage", "format", "--standalone", "-t", ClusterId, "-c", properties))
        {
            if (!format.WaitForExit(StartTimeout)) format.Kill(entireProcessTree: true);
            format.WaitForExit();
            if (format.ExitCode != 0) throw Failure("could not format its storage");
        }

        _process = Run("kafka-server-start", properties);
        for (long started = Stopwatch.GetTimestamp(); !IsServing(); token.ThrowIfCancellationRequested())
        {
            if (_process.WaitForExit(100)) throw Failure("has ended");
            if (Stopwatch.GetElapsedTime(started) > StartTimeout) throw Failure("does not accept clients");
        }
    }

    public void Dispose()
    {
        _process?.Kill(entireProcessTree: true);
        _process?.WaitForExit();
        _process?.Dispose();
        _scratch.Dispose();
    }

    private SuiteException Failure(string what) =>
        new($"The broker of {_home} {what}. The end of {_log}:\n{string.Join('\n', File.ReadLines(_log).TakeLast(10))}");

    private bool IsServing()
    {
        try
        {
            using var connection = ServerConnection.Open(Plain.Servers[0], new([]), stepMs: 2_000);
            return connection.Call(new MetadataRequest { Topics = [] }).Brokers.Length > 0;
        }
        catch (Exception cause) when (cause is IOException or TimeoutException)
        {
            return false;
        }
    }

    private Process Run(string script, params string[] arguments)
    {
        ProcessStartInfo start = new(
            "/bin/sh", ["-c", "exec \"$@\" >> \"$0\" 2>&1 < /dev/null", _log, Folders.Script(_home, script), .. arguments]);
        // This broker would take the user's KAFKA_* variables for properties, and Apache Kafka would not.
        foreach (string name in start.Environment.Keys.Where(name => name.StartsWith("KAFKA_", StringComparison.Ordinal)).ToList())
        {
            if (name != "KAFKA_RELEASE") start.Environment.Remove(name);
        }

        start.Environment["LOG_DIR"] = _scratch["logs"];
        start.Environment["KAFKA_HEAP_OPTS"] = "-Xmx768M";
        start.Environment["KAFKA_OPTS"] = "-XX:TieredStopAtLevel=1";
        return Process.Start(start)!;
    }

    private void WriteCertificate()
    {
        using RSA key = RSA.Create(2048);
        CertificateRequest request = new("CN=localhost", key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1);
        SubjectAlternativeNameBuilder names = new();
        names.AddDnsName("localhost");
        request.CertificateExtensions.Add(names.Build());
        using X509Certificate2 certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddDays(-1), DateTimeOffset.UtcNow.AddYears(1));
        _scratch.Write("certificate.pem", certificate.ExportCertificatePem());
        _scratch.Write("key.pem", $"{key.ExportPkcs8PrivateKeyPem()}\n{certificate.ExportCertificatePem()}\n");
    }

    private string Properties() => $"""
        process.roles=broker,controller
        node.id={NodeId}
        controller.quorum.bootstrap.servers={Controller.Bootstrap}
        controller.listener.names=CONTROLLER
        listeners=PLAINTEXT://{Plain.Bootstrap},SASL_SSL://{Secured.Bootstrap},CONTROLLER://{Controller.Bootstrap}
        listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
        log.dirs={DataDirectory},{_scratch["more-data"]}
        http.listener=

        ssl.keystore.type=PEM
        ssl.keystore.location={_scratch["key.pem"]}
        sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
        listener.name.sasl_ssl.plain.sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required \
          user_{Administrator}="{_password}";
        listener.name.sasl_ssl.scram-sha-256.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        listener.name.sasl_ssl.scram-sha-512.sasl.jaas.config=org.apache.kafka.common.security.scram.ScramLoginModule required;
        delegation.token.secret.key={_password}
        authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
        super.users=User:ANONYMOUS;User:{Administrator}

        offsets.topic.replication.factor=1
        transaction.state.log.replication.factor=1
        transaction.state.log.min.isr=1
        share.coordinator.state.topic.replication.factor=1
        share.coordinator.state.topic.min.isr=1
        group.streams.topology.description.plugin.class=org.apache.kafka.server.streams.InMemoryTopologyDescriptionPlugin

        # So that checks do not wait for background work.
        group.initial.rebalance.delay.ms=0
        group.streams.initial.rebalance.delay.ms=0
        log.initial.task.delay.ms=0
        log.retention.check.interval.ms=500
        log.cleaner.backoff.ms=200
        metadata.log.max.snapshot.interval.ms=3000

        """;
}
