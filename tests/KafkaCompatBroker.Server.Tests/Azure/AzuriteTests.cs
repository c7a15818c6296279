using Azure.Storage.Blobs;
using Azure.Storage.Sas;
using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using static KafkaCompatBroker.Azure.Tests.TestStores;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.Azure.Tests;

[Trait("Group", "Slow")]
public sealed class AzuriteTests(Azurite server) : IClassFixture<Azurite>
{
    private const string AccountKey = $"account.key={Azurite.Key}";
    private const BlobContainerSasPermissions Needed = BlobContainerSasPermissions.Read | BlobContainerSasPermissions.Write
        | BlobContainerSasPermissions.Delete | BlobContainerSasPermissions.List;

    [AzuriteFact]
    public async Task Segments_of_one_block_and_of_several_are_copied_read_and_deleted_with_each_secret()
    {
        BlobContainerClient container = await server.CreateContainerAsync();
        string token = Azurite.SasToken(container, Needed, DateTimeOffset.UtcNow.AddDays(1));

        foreach (string secret in (string[])[AccountKey, $"connection.string={server.ConnectionString}", $"sas.token={token}"])
        {
            using AivenLayout layout = new(Open($"{container.Uri}", secret), "with space+%41#ü/", chunkBytes: 100);
            foreach (int logBytes in (int[])[1000, BlockBytes, 3 * BlockBytes, 350_000]) await CopyReadAndDeleteAsync(layout, logBytes);
        }
    }

    [AzuriteFact]
    public async Task An_emulator_may_have_a_host_name()
    {
        BlobContainerClient container = await server.CreateContainerAsync();
        using AivenLayout layout = new(Open($"{container.Uri}".Replace("127.0.0.1", "localhost"), AccountKey), "", chunkBytes: 100);

        await CopyReadAndDeleteAsync(layout, 1000);
    }

    [AzuriteFact]
    public async Task A_wrong_key_an_expired_token_and_a_missing_container_are_refusals_that_show_no_secret()
    {
        BlobContainerClient container = await server.CreateContainerAsync();
        string expired = Azurite.SasToken(container, Needed, new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero));
        (string Url, string Secret, string Expected)[] cases =
        [
            ($"{container.Uri}", "account.key=hush", "Check the account's key"),
            ($"{container.Uri}", $"sas.token={expired}", "expiry time is 2020-01-01"),
            ($"{server.Endpoint}/missing", AccountKey, "ContainerNotFound"),
        ];

        foreach ((string url, string secret, string expected) in cases)
        {
            using AzureStore store = Open(url, secret);
            string message = await FailsAsync(ObjectStoreError.Refused, () => store.DeleteAsync("a", default));
            Assert.Contains(expected, message);
            Assert.DoesNotMatch($"hush|sig=|{Azurite.Key}", message);
        }
    }

    [AzuriteFact]
    public async Task An_interrupted_upload_changes_nothing_that_can_be_seen()
    {
        using AzureStore store = Open($"{(await server.CreateContainerAsync()).Uri}", AccountKey);
        FailingContent content = new(3L * BlockBytes, BlockBytes + 1000, _ => throw new InvalidDataException());
        await store.PutAsync("old", 0);

        await Assert.ThrowsAsync<InvalidDataException>(() => store.PutAsync("old", content, default));
        await Assert.ThrowsAsync<InvalidDataException>(() => store.PutAsync("new", content, default));

        Assert.Equal("old", Assert.Single(await store.ListAsync("", default).ToListAsync()).Key);
        Assert.Empty(await store.ReadAllAsync("old", 1, default));
        await FailsAsync(ObjectStoreError.NotFound, () => store.ReadAllAsync("new", 1, default));
        await store.PutAsync("new", 2 * BlockBytes);
        Assert.Equal(Bytes(2 * BlockBytes), await store.ReadAllAsync("new", 2 * BlockBytes, default));
        await FailsAsync(ObjectStoreError.Corrupt, () => store.ReadAllAsync("new", 1, default));
    }
}
