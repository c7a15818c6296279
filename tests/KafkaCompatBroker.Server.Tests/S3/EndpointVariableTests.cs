using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.S3.Tests;

/// <summary>The variable affects no other test, because each names its endpoint.</summary>
public sealed class EndpointVariableTests : IDisposable
{
    private const string Variable = "AWS_ENDPOINT_URL";

    public void Dispose() => Environment.SetEnvironmentVariable(Variable, null);

    [Theory]
    [InlineData(1000, null)]
    [InlineData(S3Settings.PartBytesLeast + 1000, "local-1")]
    public async Task An_endpoint_without_TLS_may_come_from_the_environment(int bytes, string? region)
    {
        using StandInBucket bucket = new();
        Environment.SetEnvironmentVariable(Variable, bucket.Address.AbsoluteUri);
        using S3Store store = new(
            new() { Bucket = "bucket", Region = region, AccessKeyId = "id", SecretAccessKey = "s", PartBytes = S3Settings.PartBytesLeast });

        await store.PutVerifiedAsync("a", new MemoryContent(Bytes(bytes)), default);

        Assert.Equal(bytes, bucket.Objects["a"].Length);
    }
}
