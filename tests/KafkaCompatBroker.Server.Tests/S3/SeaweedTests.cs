using Amazon.S3;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.S3.Tests;

[Trait("Group", "Slow")]
public sealed class SeaweedTests(Seaweed server) : IClassFixture<Seaweed>
{
    private const int PartBytes = 5 * 1024 * 1024;

    [SeaweedFact]
    public async Task Segments_of_one_part_and_of_several_are_copied_read_and_deleted()
    {
        foreach ((int logBytes, bool usesChecksums) in (ValueTuple<int, bool>[])[(1000, false), (11_000_000, false), (6_000_000, true)])
        {
            using AivenLayout layout = new(Store(usesChecksums: usesChecksums), "with space/", chunkBytes: 100);
            await CopyReadAndDeleteAsync(layout, logBytes);
        }
    }

    [SeaweedFact]
    public async Task A_wrong_secret_and_a_missing_bucket_are_refusals_that_show_no_key()
    {
        using S3Store wrongSecret = Store(secret: "wrong-secret"), noBucket = Store(bucket: "missing");

        string message = await FailsAsync(ObjectStoreError.Refused, () => wrongSecret.PutAsync("a", new MemoryContent(Bytes(9)), default));

        Assert.EndsWith("the store responded with HTTP 403 SignatureDoesNotMatch.", message);
        Assert.DoesNotMatch($"wrong-secret|{Seaweed.AccessKey}", message);
        Assert.Contains("NoSuchBucket", await FailsAsync(ObjectStoreError.Refused, () => noBucket.ReadAllAsync("a", 1, default)));
    }

    [SeaweedFact]
    public async Task No_upload_stays_open_after_a_failure_or_after_a_crash_and_a_deletion()
    {
        using S3Store store = Store();
        using AmazonS3Client client = server.Client();
        FailingContent content = new(2L * PartBytes, PartBytes + 1000, _ => throw new InvalidDataException());
        async Task<int> OpenUploadsAsync() => (await client.ListMultipartUploadsAsync(Seaweed.Bucket)).MultipartUploads?.Count ?? 0;

        await Assert.ThrowsAsync<InvalidDataException>(() => store.PutAsync("open/a", content, default));
        await UntilAsync(OpenUploadsAsync, count => count == 0);
        await FailsAsync(ObjectStoreError.NotFound, () => store.ReadAllAsync("open/a", 1, default));

        await client.InitiateMultipartUploadAsync(Seaweed.Bucket, "open/b");
        Assert.Equal(1, await OpenUploadsAsync());
        await store.DeleteUnfinishedAsync("open/b", default);
        Assert.Equal(0, await OpenUploadsAsync());
    }

    [SeaweedFact]
    public async Task New_keys_in_the_credentials_file_take_effect_without_a_restart()
    {
        string file = Path.GetTempFileName();
        using S3Store store = new(
            new S3Settings { Bucket = Seaweed.Bucket, Endpoint = server.Endpoint, UsesPathStyle = true, CredentialsFile = file });
        Task<byte[]> ReadAsync() => store.ReadAllAsync("nothing", 1, default);

        Assert.Contains("lacks aws.access.key.id", await FailsAsync(ObjectStoreError.Refused, ReadAsync));
        File.WriteAllText(file, $"aws.access.key.id={Seaweed.AccessKey}\naws.secret.access.key=old");
        Assert.Contains("403", await FailsAsync(ObjectStoreError.Refused, ReadAsync));
        File.AppendAllText(file, $"\nrsm.config.storage.aws.secret.access.key={Seaweed.Secret}");
        await FailsAsync(ObjectStoreError.NotFound, ReadAsync);
        File.Delete(file);
        await FailsAsync(ObjectStoreError.NotFound, ReadAsync);
    }

    private S3Store Store(string secret = Seaweed.Secret, string bucket = Seaweed.Bucket, bool usesChecksums = false) => new(new S3Settings
    {
        Bucket = bucket,
        Endpoint = server.Endpoint,
        UsesPathStyle = true,
        AccessKeyId = Seaweed.AccessKey,
        SecretAccessKey = secret,
        PartBytes = PartBytes,
        UsesChecksums = usesChecksums,
    });
}
