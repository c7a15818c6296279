using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.ObjectStorage.Settings;
using static KafkaCompatBroker.Azure.Tests.TestStores;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.Azure.Tests;

public sealed class BadDayTests : IDisposable
{
    private const int SeveralBlocks = (2 * BlockBytes) + 1;

    private readonly StandInContainer _container = new();
    private readonly AzureStore _store;

    public BadDayTests() => _store = Open(_container.Url, Sas);

    public void Dispose()
    {
        _store.Dispose();
        _container.Dispose();
    }

    [Fact]
    public Task The_contract_holds_with_empty_pages_and_listed_directories() =>
        CopyReadAndDeleteAsync(new AivenLayout(_store, "p/", chunkBytes: 100), SeveralBlocks);

    [Fact]
    public async Task A_listing_has_every_blob_and_no_directory()
    {
        foreach (string key in (string[])["a/1", "a/2", "b/1"]) await _store.PutAsync(key, 0);

        Assert.Equal(["a/1", "a/2", "b/1"], await _store.ListAsync("", default).Select(static each => each.Key).ToArrayAsync());
    }

    [Theory]
    [InlineData("<html>Sign in, sig=hush</html>", ObjectStoreError.Retriable)]
    [InlineData("<hush", ObjectStoreError.Retriable)]
    [InlineData("<EnumerationResults><Blobs/><NextMarker>1</NextMarker></EnumerationResults>", ObjectStoreError.Corrupt)]
    public async Task A_malformed_or_endless_listing_is_an_error_and_not_an_empty_store(string listing, ObjectStoreError error)
    {
        _container.Listing = listing;

        Assert.DoesNotContain("hush", await FailsAsync(error, () => _store.ListAsync("", default).CountAsync().AsTask()));
    }

    [Theory]
    [InlineData(10)]
    [InlineData(SeveralBlocks)]
    public async Task An_upload_is_confirmed_only_by_the_right_checksum(int bytes)
    {
        Assert.True(await _store.PutAsync("a", bytes));

        _container.DamagesUploads = true;

        await FailsAsync(ObjectStoreError.Corrupt, () => _store.PutVerifiedAsync("a", new MemoryContent(Bytes(bytes)), 0, default));
    }

    [Fact]
    public async Task Throttling_repeats_only_the_refused_block()
    {
        _container.Refuse = _ => _container.Requests.Count == 2 ? "503 ServerBusy" : null;

        Assert.True(await _store.PutAsync("a", SeveralBlocks));

        Assert.Equal([.. Enumerable.Repeat("PUT a block", 4), "PUT a blocklist"], _container.Requests);
        Assert.Equal(Bytes(SeveralBlocks), _container.Blobs["a"]);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Lasting_throttling_is_named_and_may_be_retried()
    {
        _container.Refuse = static _ => "503 ServerBusy";

        Assert.Contains("throttled", await FailsAsync(ObjectStoreError.Retriable, () => _store.PutAsync("a", 1)));
    }

    [Theory]
    [InlineData(10, "PUT a", false)]
    [InlineData(10, "PUT a", true)]
    [InlineData(SeveralBlocks, "PUT a blocklist", false)]
    [InlineData(SeveralBlocks, "PUT a blocklist", true)]
    public async Task A_write_that_timed_out_and_has_succeeded_counts(int bytes, string request, bool isImmutable)
    {
        _container.IsImmutable = isImmutable;
        _container.TimesOutAfter = each => each == request && _container.Blobs.IsEmpty;

        Assert.True(await _store.PutAsync("a", bytes));

        Assert.Equal(2, _container.Requests.Count(each => each == request));
        Assert.Equal(Bytes(bytes), await _store.ReadAllAsync("a", bytes, default));
    }

    [Theory]
    [InlineData(0)]
    [InlineData(IObjectContent.PieceBytes)]
    public async Task An_immutable_blob_that_is_longer_is_a_refusal(int bytes)
    {
        _container.Blobs["a"] = [.. Bytes(bytes), 1];
        _container.IsImmutable = true;

        Assert.Contains("immutability policy", await FailsAsync(ObjectStoreError.Refused, () => _store.PutAsync("a", bytes)));
    }

    [Fact]
    public async Task A_store_that_stalls_times_out_and_can_be_cancelled()
    {
        _container.Refuse = static _ => "stall";
        AzureSettings given = Settings(_container.Url, Sas);
        using AzureStore impatient = new(
            new() { Account = given.Account, Container = given.Container, SilenceMax = TimeSpan.FromMilliseconds(200) }, Pairs(""),
            TimeProvider.System);
        using CancellationTokenSource stop = new();

        Task waiting = _store.ReadAllAsync("a", 1, stop.Token);
        Assert.True((await Assert.ThrowsAsync<ObjectStoreException>(() => impatient.PutAsync("a", 1))).IsTimeout);
        await stop.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
    }

    [Theory]
    [InlineData("404 ContainerNotFound", "Create the container")]
    [InlineData("404 ResourceNotFound", "HTTP 404 ResourceNotFound")]
    [InlineData("403 AuthenticationFailed", "expiry time is 2020-01-01 00:00:00Z")]
    [InlineData("403 AuthorizationPermissionMismatch", "read, write, delete and list")]
    [InlineData("409 SnapshotsPresent", "snapshots")]
    [InlineData("307 sig=hush", "HTTP 307.")]
    public async Task A_refusal_never_counts_as_a_missing_blob_and_shows_no_secret(string response, string expected)
    {
        _container.Refuse = _ => response;
        Func<Task>[] calls =
        [
            () => _store.PutAsync("a", 1), () => _store.ReadAllAsync("a", 1, default), () => _store.DeleteAsync("a", default),
            () => _store.ListAsync("", default).CountAsync().AsTask(),
        ];

        foreach (Func<Task> call in calls)
        {
            ObjectStoreException refusal = await Assert.ThrowsAsync<ObjectStoreException>(call);
            Assert.Equal(ObjectStoreError.Refused, refusal.Error);
            Assert.Contains(expected, refusal.Message);
            Assert.DoesNotContain("hush", refusal.ToString());
        }
    }

    [Fact]
    public async Task A_proxy_that_ignores_ranges_is_noticed()
    {
        await _store.PutAsync("a", 10);
        _container.IgnoresRanges = true;

        await FailsAsync(ObjectStoreError.Corrupt, () => _store.ReadAsync("a", 1, new byte[2], default));
    }

    [Theory]
    [InlineData("../other/a")]
    [InlineData("p/..\\a")]
    [InlineData("")]
    public async Task No_key_leads_out_of_its_prefix(string key)
    {
        await FailsAsync(ObjectStoreError.Refused, () => _store.DeleteAsync(key, default));

        Assert.Empty(_container.Requests);
    }
}
