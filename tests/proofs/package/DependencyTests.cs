using System.Net.Http.Json;
using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using Confluent.Kafka;
using KafkaCompatBroker;

/// <summary>The package with the versions of its dependencies that the project names.</summary>
public sealed class DependencyTests
{
    /// <summary>Covers the calls that the other tests do not reach, such as those for OAuth tokens and key stores.</summary>
    [Fact]
    public void Every_member_that_the_broker_calls_exists()
    {
        string[] files = Directory.GetFiles(AppContext.BaseDirectory, "KafkaCompatBroker*.dll");
        HashSet<string?> called = [];
        foreach (string file in files)
        {
            Module module = Assembly.Load(Path.GetFileNameWithoutExtension(file)).ManifestModule;
            using PEReader image = new(File.OpenRead(module.FullyQualifiedName));
            MetadataReader metadata = image.GetMetadataReader();
            called.UnionWith(
                from member in metadata.MemberReferences
                // A member of a generic type can be resolved only with the type arguments of its caller.
                where metadata.GetMemberReference(member).Parent.Kind == HandleKind.TypeReference
                select module.ResolveMember(MetadataTokens.GetToken(member))!.Module.Assembly.GetName().Name);
        }

        Assert.Contains("Google.Protobuf", called);
        Assert.Contains("Microsoft.IdentityModel.JsonWebTokens", called);
        Assert.Contains("System.Security.Cryptography.Pkcs", called);
    }

    [Theory]
    [InlineData(CompressionType.Lz4)]
    [InlineData(CompressionType.Snappy)]
    [InlineData(CompressionType.Zstd)]
    public async Task The_broker_reads_compressed_records(CompressionType codec)
    {
        await using var kafka = await KafkaBroker.StartAsync(new() { Tls = true });
        var config = new ProducerConfig(kafka.GetClientProperties()) { CompressionType = codec };
        using var producer = new ProducerBuilder<Null, string>(config).Build();
        string value = new('x', 10_000);

        await producer.ProduceAsync("orders", new() { Value = value });

        Assert.Equal(value, Assert.Single(await kafka.ReadRecordsAsync("orders")).Value);
    }

    [Fact]
    public async Task The_registry_writes_and_reads_a_protobuf_descriptor()
    {
        await using var kafka = await KafkaBroker.StartAsync(new() { EnableSchemaRegistry = true });
        using HttpClient http = new() { BaseAddress = new(kafka.SchemaRegistryUrl) };
        await RegisterAsync("text", """
            syntax = "proto3"; import "google/protobuf/timestamp.proto"; message Order { google.protobuf.Timestamp placed = 1; }
            """);

        await RegisterAsync("descriptor", (await http.GetFromJsonAsync<Served>("schemas/ids/1?format=serialized"))!.Schema);

        Assert.Contains("Timestamp placed = 1;", await http.GetStringAsync("subjects/descriptor/versions/1/schema"));

        async Task RegisterAsync(string subject, string schema) =>
            (await http.PostAsJsonAsync($"subjects/{subject}/versions", new { schemaType = "PROTOBUF", schema })).EnsureSuccessStatusCode();
    }

    private sealed record Served(string Schema);
}
