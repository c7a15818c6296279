using System.Net.Http.Json;
using System.Net.Security;
using System.Net.Sockets;
using System.Runtime.Versioning;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.RegularExpressions;
using KafkaCompatBroker.Compatibility.Tests.Fixtures;
using static KafkaCompatBroker.Compatibility.Tests.Setup.TestMachines;

namespace KafkaCompatBroker.Compatibility.Tests.Setup;

/// <summary>What the commands for machines refuse and keep. The proof of the runbooks runs the whole procedures under load.</summary>
[SupportedOSPlatform("linux")]
public sealed class SetupTests : IAsyncLifetime
{
    private const string InitThree = "cluster init 127.0.0.1 127.0.0.2 127.0.0.3";

    private readonly TestMachines _machines = new();

    private ScratchDirectory Files => _machines.Files;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync() => await _machines.DisposeAsync();

    [BrokerExecutableFact]
    public async Task Init_makes_all_or_nothing_and_replaces_no_key()
    {
        await _machines.IsRefusedAsync(0, "cluster init one two", "at least three");
        await _machines.IsRefusedAsync(0, "cluster init one:9092", "no host name");
        await _machines.IsRefusedAsync(0, "cluster init one --log-dirs /data,/home/kafka", "cannot write to /home/kafka");
        await _machines.IsRefusedAsync(0, "cluster init one --certificates missing", "missing/one.crt");
        Assert.Empty(Directory.GetFiles(Files.Path, "ca.key", SearchOption.AllDirectories));

        await _machines.PrepareAsync("cluster init 127.0.0.1");
        string key = _machines.Read("kafka-cluster/ca.key");
        await _machines.SucceedsAsync(0, "cluster init 127.0.0.1");
        await _machines.IsRefusedAsync(0, "cluster init other", "exists");
        await _machines.IsRefusedAsync(0, "cluster init 127.0.0.1 --log-dirs /data", "exists");
        await _machines.IsRefusedAsync(0, "cluster add two --id 1", "is node 1 already");

        Assert.Equal(key, _machines.Read("kafka-cluster/ca.key"));
        Assert.All(
            Directory.GetFiles(Files["kafka-cluster"], "*", SearchOption.AllDirectories),
            file => Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(file)));
    }

    [BrokerExecutableFact]
    public async Task The_first_folder_never_gives_a_new_disk_the_vote_of_a_lost_one()
    {
        await _machines.PrepareAsync(InitThree);
        await File.AppendAllLinesAsync(
            Files[$"{Folder(3)}/server.properties"], [$"metadata.log.dir={Files["3/data"]}", $"log.dirs={Files["3/records"]}"]);
        Assert.Matches(@"waits for the other voters\.(\n  \S+ does not run yet\.){2}\n", await InstallAsync(1));
        Assert.Contains("waits for the other voters", await InstallAsync(2));
        Assert.Contains("Broker 3 is in service", await InstallAsync(3));
        string first = _machines.Read($"{Folder(2)}/first-start.properties");
        Assert.Contains(DirectoryIdOf(2), first);
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(3)}", "has data of, node 2");

        // Without its variables, nothing on the machine shows that it has voted.
        await _machines.LoseDiskAsync(2);
        File.Delete(Files["2/variables"]);
        string planned = _machines.Read($"{Folder(2)}/server.properties");
        await _machines.SucceedsAsync(0, "cluster renew 127.0.0.4");
        Files.Write($"{Folder(4)}/server.properties", planned.Replace("://127.0.0.2", "://127.0.0.4", StringComparison.Ordinal));
        await Eventually.UntilPassesAsync(() => _machines.IsRefusedAsync(2, $"nodes install {Folder(4)}", "127.0.0.2 has this id"));
        await Eventually.UntilPassesAsync(() => InstallAsync(2));
        Assert.DoesNotContain(DirectoryIdOf(2), first);
        string administrator = $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";
        await _machines.SucceedsAsync(0, $"console-producer {administrator} --sync --topic orders", "one\n");
        await _machines.SucceedsAsync(1, "nodes restart");
        Assert.False(File.Exists(Files["1/data/__cluster_metadata-0/await-all-voters"]));

        await _machines.LoseDiskAsync(2);
        await _machines.LoseDiskAsync(3);
        File.Delete(Files["2/variables"]);
        string voters = (await _machines.SucceedsAsync(1, "recover voters")).Trim();
        Assert.Equal($$"""{"voters":"{{voters}}"}""", (await _machines.SucceedsAsync(1, "recover voters --json")).Trim());
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", "No active controller");
        await _machines.IsRefusedAsync(1, $"recover majority --voters {voters} --yes --aside .", "must keep its data");
        await _machines.IsRefusedAsync(3, "recover metadata --dry-run", "may still have metadata");
        await _machines.SucceedsAsync(3, $"recover majority --voters {voters} --yes --aside .");
        Assert.Contains("one", _machines.Read("3/records/orders-0/00000000000000000000.log"));
        await _machines.IsRefusedAsync(2, $"recover majority --voters {voters} --yes --aside .", "has a leader");
        Assert.Contains("Node 2 is a voter", await _machines.SucceedsAsync(2, "recover disk --yes"));
        Assert.StartsWith("User:admin\n", await _machines.SucceedsAsync(0, "whoami"));
    }

    [BrokerExecutableFact]
    public async Task Two_first_folders_do_not_found_the_cluster_again_while_the_third_node_is_down()
    {
        string topics = $"topics --bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";
        await _machines.PrepareAsync(InitThree);
        for (int id = 1; id <= 3; id++) await InstallAsync(id);
        await _machines.SucceedsAsync(0, $"{topics} --create --topic orders");
        await UntilListedAsync();
        await _machines.KillAsync(1);
        for (int id = 2; id <= 3; id++)
        {
            await _machines.LoseDiskAsync(id);
            File.Delete(Files[$"{id}/variables"]);

            // So that a wrong election would be over before the repeated installation below.
            await File.AppendAllLinesAsync(Files[$"{Folder(id)}/server.properties"], ["controller.quorum.election.timeout.ms=200"]);
        }

        await InstallAsync(2);
        Assert.Contains("waits for the other voters", await InstallAsync(3));
        Assert.Contains("waits for the other voters", await InstallAsync(3));
        await _machines.SucceedsAsync(1, "nodes start");
        await UntilListedAsync();

        Task UntilListedAsync() =>
            Eventually.UntilPassesAsync(async () => Assert.Contains("orders", await _machines.SucceedsAsync(0, $"{topics} --list")));
    }

    [BrokerExecutableFact]
    public async Task A_node_joins_with_other_properties_than_its_cluster_only_if_that_is_accepted()
    {
        const string Retention = "log.retention.ms is -1 on node 1, but 604800000 on node 2";
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        await File.AppendAllLinesAsync(Files[$"{Folder(1)}/server.properties"], ["log.retention.hours=-1", "broker.rack=a"]);
        await File.AppendAllLinesAsync(Files[$"{Folder(2)}/server.properties"], ["broker.rack=b"]);
        await InstallAsync(1);

        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", Retention);
        Assert.False(Directory.Exists(Files["2/data"]));
        await _machines.PrepareAsync("cluster add 127.0.0.2 --like 1/etc/server.properties");
        await InstallAsync(2);
        Assert.Contains("broker.rack=b", _machines.Read("2/etc/server.properties"));

        // The dynamic default of min.insync.replicas wins over the file.
        await _machines.KillAsync(2);
        await File.AppendAllLinesAsync(Files["2/variables"], ["KAFKA_LOG_RETENTION_HOURS=168", "KAFKA_MIN_INSYNC_REPLICAS=2"]);
        await _machines.IsRefusedAsync(2, $"nodes install {Folder(2)}", $":\n  {Retention}\nThe node was not started");
        Assert.Contains("Broker 2 is in service", await _machines.SucceedsAsync(2, $"nodes install {Folder(2)} --accept-differences"));
    }

    [BrokerExecutableFact]
    public async Task Only_a_certificate_for_nodes_from_the_own_authority_is_a_node()
    {
        using TestCertificates company = new();
        Directory.CreateDirectory(Files["company"]);
        File.Copy(company.Authority, Files["company/ca.pem"]);
        Issue("127.0.0.1");
        Issue("localhost");
        Issue("127.0.0.3");
        await _machines.PrepareAsync("cluster init 127.0.0.1 --certificates company");
        await InstallAsync(1);
        Assert.StartsWith("User:admin\n", await _machines.SucceedsAsync(0, "whoami"));

        await _machines.IsRefusedAsync(0, WhoIs(company.Issue("CN=127.0.0.1,OU=Kafka node")), "Exception");
        Assert.StartsWith("User:node\n", await _machines.SucceedsAsync(0, WhoIs(OfOwnAuthority("CN=later,OU=Kafka node"))));
        Assert.DoesNotContain("super user", await _machines.SucceedsAsync(0, WhoIs(OfOwnAuthority("CN=node"))));

        await _machines.IsRefusedAsync(0, "cluster add localhost", "--certificates");
        await _machines.IsRefusedAsync(0, "cluster add 127.0.0.3 --certificates company", "does not name 127.0.0.3");
        await _machines.SucceedsAsync(0, "cluster add localhost --certificates company");

        void Issue(string host)
        {
            X509Certificate2 certificate = company.Issue($"CN={host}");
            Files.Write($"company/{host}.crt", certificate.ExportCertificatePem());
            Files.Write($"company/{host}.key", certificate.GetECDsaPrivateKey()!.ExportECPrivateKeyPem());
        }
    }

    [BrokerExecutableFact]
    public async Task A_node_keeps_running_through_an_addition_a_renewal_and_refused_restarts()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1 --days 2");
        await InstallAsync(1);
        string process = _machines.Read("1/pid");
        await _machines.PrepareAsync("cluster add 127.0.0.2 --broker-only");
        await InstallAsync(2);
        Assert.StartsWith("User:node\n", await _machines.SucceedsAsync(2, "whoami"));
        await _machines.SucceedsAsync(2, $"nodes restart --switch-to {Requirements.BrokerHome}");
        await _machines.SucceedsAsync(2, "nodes drain 2");
        Assert.Contains("stays drained", await InstallAsync(2));

        await _machines.SucceedsAsync(0, "cluster init 127.0.0.1 --dir other");
        await _machines.IsRefusedAsync(1, "nodes renew other/127.0.0.1", "another CA");
        await _machines.IsRefusedAsync(1, $"nodes renew {Folder(2)}", "does not name 127.0.0.1");
        await _machines.SucceedsAsync(0, "cluster renew");
        await _machines.SucceedsAsync(1, $"nodes renew {Folder(1)}");
        using SslStream tls = new(new TcpClient("127.0.0.1", _machines.PortFor(9092)).GetStream(), false, (_, _, _, _) => true);
        await tls.AuthenticateAsClientAsync("127.0.0.1");
        Assert.True(new X509Certificate2(tls.RemoteCertificate!).NotAfter > DateTime.Now.AddDays(300));

        await _machines.IsRefusedAsync(1, "nodes restart", "no voter to spare");
        Assert.Equal(default, File.GetUnixFileMode(Files["1/data"]) & (UnixFileMode.OtherRead | UnixFileMode.OtherExecute));
        Directory.CreateDirectory(Files["1/kafka-broker.service.d"]);
        Files.Write("1/kafka-broker.service.d/more.conf", "[Service]\nEnvironment=A=b \\\n  \"KAFKA_NUM_PARTITIONS=very many\"\n");
        await _machines.IsRefusedAsync(1, "nodes restart --accept-unavoidable", "very many");
        Files.Write("1/kafka-broker.service.d/more.conf", $"[Service]\nEnvironment=KAFKA_LOG_DIRS={Files["1/mistyped"]}\n");
        await _machines.IsRefusedAsync(1, "nodes restart --accept-unavoidable", "mistyped is not formatted");
        Assert.Equal(process, _machines.Read("1/pid"));
    }

    [BrokerExecutableFact]
    public async Task A_user_has_only_the_named_rights_and_keeps_its_password_until_it_is_replaced()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        await _machines.SucceedsAsync(0, "user add shop --produce orders*");
        File.Copy(Files["shop.properties"], Files["first.properties"]);
        await _machines.SucceedsAsync(1, "user add shop --consume orders-eu --group shop");

        string options = $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config first.properties";
        await _machines.SucceedsAsync(0, $"console-producer {options} --sync --topic orders-eu", "one\n");
        await Eventually.UntilPassesAsync(async () => Assert.Equal("one\n", await _machines.SucceedsAsync(
            0, $"console-consumer {options} --topic orders-eu --group shop --from-beginning --max-messages 1")));
        await _machines.IsRefusedAsync(0, $"topics {options} --create --topic payments", "TopicAuthorizationException");

        await _machines.IsRefusedAsync(0, "user add node", "reserved");
        await _machines.IsRefusedAsync(0, "user add first", "is left alone");
        await _machines.IsRefusedAsync(0, "user add shop --dir elsewhere", "User shop exists");
        await _machines.SucceedsAsync(1, "user add shop --new-password");
        await _machines.IsRefusedAsync(0, $"whoami {options}", "SaslAuthenticationException");
        Assert.StartsWith("User:shop\n", await _machines.SucceedsAsync(0, "whoami --command-config shop.properties"));

        // As after an interruption: the cluster has the new password, and only the pending file names it.
        await _machines.SucceedsAsync(1, "user add admin --new-password");
        File.Move(Files["admin.properties"], Files["kafka-cluster/admin.properties.new"]);
        await _machines.SucceedsAsync(0, "user add admin --new-password");
        Assert.StartsWith("User:admin\n", await _machines.SucceedsAsync(0, "whoami"));
    }

    [BrokerExecutableFact]
    public async Task The_registry_reaches_its_own_node_whose_certificate_does_not_name_localhost()
    {
        string registry = $"http://127.0.0.1:{Ports.Next()}";
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        string file = $"{Folder(1)}/server.properties";
        Files.Write(file, Regex.Replace(_machines.Read(file), "(?m)(?<=^listeners=.*NODE://)127.0.0.1", "") + $"""
            schema.registry.listeners={registry}
            schema.registry.login.required=false
            allow.everyone.if.no.acl.found=true
            """);
        await InstallAsync(1);

        using HttpClient http = new();
        using var response = await http.PostAsJsonAsync($"{registry}/subjects/orders-value/versions", new { schema = "\"string\"" });

        Assert.Contains("\"id\":1", await response.Content.ReadAsStringAsync());
        Assert.DoesNotContain("failingRegistry", await _machines.ExamineAsync());
        string options = $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config kafka-cluster/admin.properties";
        await _machines.SucceedsAsync(0, $"topics {options} --delete --topic _schemas");
        await _machines.SucceedsAsync(0, $"topics {options} --create --topic _schemas --config cleanup.policy=delete");
        await Eventually.UntilPassesAsync(async () => Assert.Contains("failingRegistry", await _machines.ExamineAsync()));
    }

    [KafkaToolsFact]
    public async Task Apache_Kafka_is_as_secure_with_the_installed_files_and_its_client_takes_those_of_a_user()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        await _machines.SucceedsAsync(0, "user add shop --produce orders --consume orders --group shop");
        string options = $"--bootstrap-server 127.0.0.1:{_machines.PortFor(9092)} --command-config {Files["shop.properties"]}";
        string tools = Path.Combine(Requirements.KafkaHome!, "bin");
        string[] arguments = [.. options.Split(' '), "--sync", "--topic", "orders"];
        Dictionary<string, string> jvm = new() { ["KAFKA_OPTS"] = Jvm.Options, ["KAFKA_LOG4J_OPTS"] = Jvm.LogOption("error") };
        (await CommandResult.RunAsync(Path.Combine(tools, "kafka-console-producer.sh"), arguments, "one\n", jvm)).Succeeded();
        await _machines.KillAsync(1);

        await using BrokerProcess kafka =
            await BrokerProcess.StartAsync(Path.Combine(tools, "kafka-server-start.sh"), [Files["1/etc/server.properties"]]);

        Assert.Equal("one\n", await _machines.SucceedsAsync(
            0, $"console-consumer {options} --topic orders --partition 0 --offset 0 --max-messages 1"));
        await _machines.IsRefusedAsync(0, $"topics {options} --create --topic payments", "TopicAuthorizationException");
        Files.Write("shop.properties", _machines.Read("shop.properties").Replace("password=\"", "password=\"wrong"));
        await _machines.IsRefusedAsync(0, $"topics {options} --list", "SaslAuthenticationException");
    }

    [BrokerExecutableFact]
    public async Task Adding_a_user_takes_the_first_voters_from_the_folders_and_loses_no_other_password()
    {
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        Files.Write("shop.librdkafka.properties", "sasl.password=only-copy\n");
        Assert.Contains("voters=1@", _machines.Read($"{Folder(1)}/first-start.properties"));

        await _machines.SucceedsAsync(0, "user add shop");

        Assert.DoesNotContain("voters=1@", _machines.Read($"{Folder(1)}/first-start.properties"));
        Assert.Contains("only-copy", _machines.Read(Assert.Single(Directory.GetFiles(Files.Path, "shop.librdkafka.properties.2*"))));
        string ofStaging = _machines.Read("shop.properties").Replace("shop", "billing").Replace("127.0.0.1", "staging");
        Files.Write("billing.properties", ofStaging);
        await _machines.IsRefusedAsync(0, "user add billing", "is for other servers");
    }

    [BrokerExecutableFact]
    public async Task A_recovery_asks_first_and_keeps_what_it_replaces()
    {
        const string Recover = "recover metadata --voters 1@127.0.0.1 --aside .";
        await _machines.PrepareAsync("cluster init 127.0.0.1");
        await InstallAsync(1);
        await _machines.IsRefusedAsync(1, $"{Recover} --yes", "still has metadata");
        await _machines.IsRefusedAsync(1, "recover restored --yes", "Stop all nodes first");
        await _machines.KillAsync(1);
        string segment = Files["1/data/__cluster_metadata-0/00000000000000000000.log"];
        byte[] cut = (await File.ReadAllBytesAsync(segment))[..100];
        await File.WriteAllBytesAsync(segment, cut);
        await _machines.IsRefusedAsync(1, "nodes start", "has not started");
        await _machines.SucceedsAsync(1, "recover accept-loss --yes --aside .");
        await _machines.SucceedsAsync(1, "recover restored --yes");
        await _machines.SucceedsAsync(1, "nodes start");
        Assert.Equal(cut, await File.ReadAllBytesAsync(Aside("*.log")));
        Assert.Contains("metadata-restored", _machines.Read("1/log"));

        await _machines.LoseDiskAsync(1, "__cluster_metadata-0");
        string identity = _machines.Read("1/data/meta.properties");
        await _machines.IsRefusedAsync(1, Recover, "Nothing was changed");
        await _machines.IsRefusedAsync(1, $"{Recover} --yes=false", "takes no argument");
        Assert.Contains(Files["1/data/meta.properties"], await _machines.SucceedsAsync(1, $"{Recover} --dry-run --yes"));
        await _machines.SucceedsAsync(1, Recover, "y\n");
        Assert.Equal(identity, _machines.Read(Aside("meta.properties")));
        await _machines.SucceedsAsync(1, "nodes start");
        await _machines.SucceedsAsync(1, "user add admin --dir kafka-cluster");
        Assert.StartsWith("User:admin\n", await _machines.SucceedsAsync(0, "whoami"));

        string Aside(string pattern) => Assert.Single(Directory.GetDirectories(Files.Path, "kafka-aside.*")
            .SelectMany(directory => Directory.GetFiles(directory, pattern, SearchOption.AllDirectories)));
    }

    [BrokerExecutableFact]
    public async Task A_local_cluster_that_has_lost_a_data_directory_names_the_way_out()
    {
        Directory.CreateDirectory(Files["kafka-local"]);
        for (int id = 1; id <= 3; id++) Configure(id, $"log.dirs=node{id}-data");

        await _machines.IsRefusedAsync(0, "cluster local", "node1-data has been removed");

        Directory.CreateDirectory(Files["kafka-local/moved"]);
        foreach (string property in (string[])["log.dirs", "log.dir"])
        {
            Configure(1, $"{property}=moved");
            await _machines.IsRefusedAsync(0, "cluster local", "node2-data has been removed");
        }

        void Configure(int id, string line) => Files.Write($"kafka-local/node{id}.properties", line);
    }

    private Task<string> InstallAsync(int id) => _machines.SucceedsAsync(id, $"nodes install {Folder(id)}");

    private string DirectoryIdOf(int id) => _machines.Read($"{id}/data/meta.properties").Split("directory.id=")[1].Split('\n')[0];

    private X509Certificate2 OfOwnAuthority(string subject)
    {
        using var authority = X509Certificate2.CreateFromPemFile(Files["kafka-cluster/ca.pem"], Files["kafka-cluster/ca.key"]);
        using RSA key = RSA.Create();
        return new CertificateRequest(subject, key, HashAlgorithmName.SHA256, RSASignaturePadding.Pkcs1)
            .Create(authority, authority.NotBefore, authority.NotAfter, [1]).CopyWithPrivateKey(key);
    }

    /// <summary>The command that shows who has this certificate at the listener for nodes.</summary>
    private string WhoIs(X509Certificate2 certificate)
    {
        File.WriteAllBytes(Files["peer.p12"], certificate.Export(X509ContentType.Pkcs12, "secret"));
        Files.Write("peer.properties", $"""
            bootstrap.servers=127.0.0.1:{_machines.PortFor(9094)}
            security.protocol=SSL
            ssl.truststore.location=kafka-cluster/ca.pem
            ssl.keystore.location=peer.p12
            ssl.keystore.password=secret
            """);
        return "whoami --command-config peer.properties";
    }
}
