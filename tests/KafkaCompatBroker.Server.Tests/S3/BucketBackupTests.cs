using System.Text.RegularExpressions;

namespace KafkaCompatBroker.S3.Tests;

public sealed class BucketBackupTests : IAsyncLifetime, IDisposable
{
    private readonly StandInBucket _bucket = new();
    private readonly string _file = Path.GetTempFileName();
    private TestBroker _broker = null!;

    private string Backup => $"backup --bootstrap-server 127.0.0.1:{_broker.Port} --to s3://bucket --store-config {_file}";

    private string Verify => $"backup verify --from s3://bucket --store-config {_file}";

    public async Task InitializeAsync()
    {
        await File.WriteAllTextAsync(_file, _bucket.Properties);
        _broker = await TestBroker.StartAsync();
        await _broker.CreateTopicAsync("orders");
        await ToolRun.OutputAsync($"console-producer --bootstrap-server 127.0.0.1:{_broker.Port} --topic orders", "first\n");
    }

    public async Task DisposeAsync() => await _broker.DisposeAsync();

    public void Dispose()
    {
        _bucket.Dispose();
        File.Delete(_file);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_backup_fails_if_the_store_has_received_other_bytes()
    {
        _bucket.Receive = static (key, bytes) => IsLog(key) ? [.. bytes[..^1], (byte)(bytes[^1] ^ 1)] : bytes;

        CommandResult result = await ToolRun.ToEndAsync(Backup);

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("does not return the bytes written", result.Errors);
    }

    [Fact]
    public async Task An_archived_object_is_named_and_the_next_backup_does_without_it()
    {
        await ToolRun.OutputAsync(Backup);
        string key = _bucket.ArchivedKey = _bucket.Objects.Keys.Single(IsLog);

        CommandResult verified = await ToolRun.ToEndAsync(Verify);
        CommandResult next = await ToolRun.ToEndAsync(Backup);

        Assert.Contains($"{key} is archived", next.Succeeded().Errors);
        Assert.Equal(1, verified.ExitCode);
        Assert.Matches($"{key}.* is archived", verified.Errors);
        Assert.Contains("is intact", await ToolRun.OutputAsync(Verify));
    }

    [Fact]
    public async Task A_bucket_with_Object_Lock_needs_no_property()
    {
        _bucket.HasObjectLock = true;

        await ToolRun.OutputAsync(Backup);

        Assert.Contains("is intact", await ToolRun.OutputAsync(Verify));
    }

    [Theory]
    [InlineData("GET $")]
    [InlineData("PUT points/")]
    [InlineData("GET points/")]
    [InlineData("GET logs/")]
    [InlineData("DELETE points/")]
    public async Task Every_call_is_retried_while_the_store_is_busy(string request)
    {
        await ToolRun.OutputAsync(Backup);
        string point = _bucket.Objects.Keys.Single(static key => !IsLog(key));
        _bucket.Objects[$"points/2001{point["points/2001".Length..]}"] = _bucket.Objects[point];
        _bucket.IsBusy = each => Regex.IsMatch(each, request) && _bucket.RefusedRequests < 2;

        Assert.Contains("is intact", await ToolRun.OutputAsync(Verify));
        Assert.Contains("Deleted 1 point", await ToolRun.OutputAsync($"{Backup} --keep 1d"));
        Assert.Equal(2, _bucket.RefusedRequests);
    }

    [Fact]
    [Trait("Group", "Slow")]
    public async Task A_store_that_stays_busy_fails_the_backup_after_the_timeout_of_the_client()
    {
        using ScratchDirectory files = new();
        string client = files.Write("client.properties", "default.api.timeout.ms=5000\nrequest.timeout.ms=5000");
        _bucket.IsBusy = static _ => true;

        CommandResult result = await ToolRun.ToEndAsync($"{Backup} --command-config {client}");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("OperationAborted. Retrying for up to 5 s", result.Errors);
    }

    [Fact]
    public async Task A_restore_names_the_newer_store_under_its_prefix_as_it_is_typed()
    {
        string options = $"--bootstrap-server 127.0.0.1:{_broker.Port} --store-config {_file}";
        await ToolRun.OutputAsync($"backup --to s3://bucket/kafka/2027 {options}");

        CommandResult refused = await ToolRun.ToEndAsync($"restore --from s3://bucket/kafka/ {options}");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("kafka-broker restore --from s3://bucket/kafka/2027 --at ", refused.Errors);
    }

    [Fact]
    public async Task An_object_behind_a_delete_marker_is_named_as_recoverable()
    {
        string restore = $"restore --bootstrap-server 127.0.0.1:{_broker.Port} --from s3://bucket --store-config {_file} --topics orders";
        await ToolRun.OutputAsync(Backup);
        _bucket.DeletedKey = _bucket.Objects.Keys.Single(IsLog);

        foreach (string line in (string[])[Verify, $"{restore} --as whole", $"{restore} --as rest --accept-loss"])
        {
            CommandResult result = await ToolRun.ToEndAsync(line);
            Assert.Equal(1, result.ExitCode);
            Assert.Contains($"{_bucket.DeletedKey} is behind a delete marker. It is recoverable", result.Errors);
            Assert.DoesNotMatch("are lost|accept-loss", result.Output + result.Errors);
        }

        _bucket.DeletedKey = _bucket.Objects.Keys.Single(static key => !IsLog(key));
        Assert.Contains("remove their delete markers", (await ToolRun.ToEndAsync(Verify)).Errors);
        _bucket.DeletedKey = null;
        Assert.Contains("Restored 1 topic", await ToolRun.OutputAsync($"{restore} --as whole"));
    }

    private static bool IsLog(string key) => key.StartsWith("logs/", StringComparison.Ordinal);
}
