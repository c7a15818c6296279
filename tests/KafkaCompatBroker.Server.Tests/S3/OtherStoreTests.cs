using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Segments;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Types;
using static KafkaCompatBroker.Testing.StoreContract;

namespace KafkaCompatBroker.S3.Tests;

/// <summary>Stores that change bytes, are slow, or lack calls.</summary>
public sealed class OtherStoreTests
{
    private const int MultipartBytes = S3Settings.PartBytesLeast + 1000;

    [Theory]
    [InlineData(".log", 1000, true)]
    [InlineData(".log", MultipartBytes, true)]
    [InlineData(".log", MultipartBytes, false)]
    [InlineData(".indexes", 1000, true)]
    [InlineData(".rsm-manifest", 1000, false)]
    public async Task A_changed_byte_in_any_object_fails_the_copy(string suffix, int logBytes, bool hasMd5Tags)
    {
        using StandInBucket bucket = new() { HasMd5Tags = hasMd5Tags };
        bucket.Receive = (key, bytes) => key.EndsWith(suffix, StringComparison.Ordinal) ? [(byte)(bytes[0] ^ 1), .. bytes[1..]] : bytes;
        using AivenLayout layout = new(bucket.Open(), "", chunkBytes: 100);

        await FailsAsync(ObjectStoreError.Corrupt, () => layout.CopyAsync(Record(logBytes), Contents(Bytes(logBytes)), default));
    }

    [Theory]
    [InlineData(true, true, 0)]
    [InlineData(true, false, MultipartBytes)]
    [InlineData(false, false, MultipartBytes)]
    public async Task A_large_object_is_read_back_only_if_the_store_does_not_confirm_it(bool hasMd5Tags, bool alsoOfParts, int readBytes)
    {
        using StandInBucket bucket = new() { HasMd5Tags = hasMd5Tags, HasMd5TagOfParts = alsoOfParts };
        using S3Store store = bucket.Open();

        await store.PutVerifiedAsync("a", new MemoryContent(Bytes(MultipartBytes)), default);

        Assert.Equal(readBytes, bucket.SentBytes);
    }

    [Fact]
    public async Task A_whole_object_is_read_from_a_store_whose_tags_are_no_MD5()
    {
        using StandInBucket bucket = new() { HasMd5Tags = false, Objects = { ["a"] = [1, 2] } };
        using S3Store store = bucket.Open();

        Assert.Equal([1, 2], await store.ReadAllAsync("a", bytesMax: 10, default));
    }

    [Theory]
    [InlineData(1000)]
    [InlineData(MultipartBytes)]
    public async Task A_bucket_with_Object_Lock_refuses_only_the_first_request(int bytes)
    {
        using StandInBucket bucket = new() { HasObjectLock = true };
        using S3Store store = bucket.Open();

        foreach (string key in (string[])["a", "b"]) await store.PutVerifiedAsync(key, new MemoryContent(Bytes(bytes)), default);

        Assert.Equal((2, 1), (bucket.Objects.Count, bucket.RefusedRequests));
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task Timeouts_count_neither_a_slow_response_nor_the_joining_of_parts_nor_the_wait_for_the_content()
    {
        (TimeSpan limit, TimeSpan longer) = (TimeSpan.FromSeconds(6), TimeSpan.FromSeconds(7));
        using StandInBucket bucket = new() { ListingTime = longer, CompletionTime = longer };
        using S3Store store = bucket.Open(silenceMax: limit), limited = bucket.Open(silenceMax: limit, timeout: limit);

        await Task.WhenAll(
            store.ListAsync("", default).ToListAsync().AsTask(),
            store.PutAsync("joined", new MemoryContent(Bytes(MultipartBytes)), default),
            limited.PutAsync("throttled", new FailingContent(10, 0, cancellation => Task.Delay(longer, cancellation)), default));

        Assert.Equal(["joined", "throttled"], bucket.Objects.Keys.Order());
    }

    [Theory]
    [InlineData("nothing")]
    [InlineData("list-type=2")]
    [InlineData("GET ?uploads")]
    public async Task Segments_are_listed_whole_and_deleted_in_a_store_that_lists_in_no_order_or_lacks_a_call(string lacking)
    {
        using StandInBucket bucket = new() { Lacks = request => request.Contains(lacking, StringComparison.Ordinal) };
        using AivenLayout layout = new(bucket.Open(), "", chunkBytes: 100);
        RemoteLogSegmentMetadataRecord second = Record(10);
        second.RemoteLogSegmentId.Id = Uuid.One;
        await layout.CopyAsync(Record(10), Contents(Bytes(10)), default);
        await layout.CopyAsync(second, Contents(Bytes(10)), default);

        List<StoredSegment> listed = await layout.ListAsync(default).ToListAsync();
        foreach (StoredSegment segment in listed) await layout.DeleteAsync(segment.Key, default);

        Assert.Equal([true, true], listed.Select(static segment => segment.IsComplete));
        Assert.Empty(bucket.Objects);
    }

    [Fact]
    public async Task An_upload_that_an_outage_has_left_open_is_aborted_afterwards()
    {
        using StandInBucket bucket = new();
        using S3Store store = bucket.Open();
        bool hasRefusedAbort = false;
        bucket.Lacks = request => request.StartsWith("PUT", StringComparison.Ordinal)
            || (request.StartsWith("DELETE", StringComparison.Ordinal) && (hasRefusedAbort = true));
        await FailsAsync(ObjectStoreError.Refused, () => store.PutAsync("a", new MemoryContent(Bytes(MultipartBytes)), default));
        await UntilAsync(() => hasRefusedAbort);
        Assert.Single(bucket.Uploads);

        bucket.Lacks = static _ => false;

        await UntilAsync(async () => await store.PutAsync("b", new MemoryContent(Bytes(1)), default) && bucket.Uploads.IsEmpty);
    }

    [Fact]
    public async Task The_check_refuses_a_store_without_multipart_uploads_and_warns_of_one_that_does_not_list_them()
    {
        using StandInBucket bucket = new() { Lacks = static request => request.StartsWith("POST", StringComparison.Ordinal) };
        async Task<string?> CheckAsync() =>
            (await StoreProbe.RunAsync(new S3Settings { Bucket = "bucket" }, _ => bucket.Open(), "", default)).Warning;

        Assert.Contains("multipart.upload.part.size", await FailsAsync(ObjectStoreError.Refused, CheckAsync));
        bucket.Lacks = static request => request.StartsWith("GET ?uploads", StringComparison.Ordinal);
        Assert.Contains("lifecycle rule", await CheckAsync());
        Assert.Empty(bucket.Objects);
    }
}
