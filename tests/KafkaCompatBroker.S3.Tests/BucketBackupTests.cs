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

    private static bool IsLog(string key) => key.StartsWith("logs/", StringComparison.Ordinal);
}
