namespace KafkaCompatBroker.Azure.Tests;

public sealed class ContainerBackupTests : IDisposable
{
    private readonly StandInContainer _container = new();
    private readonly ScratchDirectory _files = new();

    private string Store => $"{_container.Url}/kafka --store-config {_files.Write("store", $"rsm.config.storage.azure.{TestStores.Sas}")}";

    private string LogKey => _container.Blobs.Keys.Single(static key => key.StartsWith("kafka/logs/", StringComparison.Ordinal));

    public void Dispose()
    {
        _container.Dispose();
        _files.Dispose();
    }

    [Fact]
    public async Task An_archived_blob_is_named_and_the_next_backup_does_without_it()
    {
        await using TestBroker broker = await BackUpAsync();
        _container.ArchivedKey = LogKey;

        Assert.Contains("it is archived", (await ToolRun.ToEndAsync($"backup verify --from {Store}")).Errors);
        await ToolRun.OutputAsync($"backup --bootstrap-server 127.0.0.1:{broker.Port} --to {Store}");

        Assert.Contains("is intact", await ToolRun.OutputAsync($"backup verify --from {Store}"));
    }

    [Theory]
    [InlineData("deleted", "is recoverable while Azure keeps it")]
    [InlineData("versions", "is recoverable while Azure keeps it")]
    [InlineData("never", "is missing")]
    public async Task A_deleted_blob_is_called_recoverable_if_Azure_keeps_it(string include, string expected)
    {
        await using TestBroker broker = await BackUpAsync();
        _container.Deleted = (LogKey, include);

        CommandResult result = await ToolRun.ToEndAsync($"backup verify --from {Store}");

        Assert.Equal(1, result.ExitCode);
        Assert.Contains(expected, result.Errors);
    }

    [Fact]
    public async Task Check_tries_a_URL_with_blocks_and_leaves_nothing()
    {
        Assert.Contains($"The store {_container.Url} works.", await ToolRun.OutputAsync($"check {Store}"));
        _container.Refuse = static request => request.EndsWith(" block", StringComparison.Ordinal) ? "403 AuthorizationFailure" : null;

        CommandResult refused = await ToolRun.ToEndAsync($"check {Store}");

        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("upload in blocks", refused.Errors);
        Assert.Empty(_container.Blobs);
    }

    [Theory]
    [InlineData("check URL?sv=1&sig=hush")]
    [InlineData("check AccountName=account;AccountKey=hush")]
    [InlineData("backup list --from URL/kafka?hush")]
    [InlineData("backup list --from wasbs://container@127.0.0.1/kafka?sig=hush")]
    [InlineData("backup list --from http://user:hush@127.0.0.1/account/container")]
    [InlineData("backup list --from AccountName=account;AccountKey=hush")]
    public async Task A_secret_among_the_arguments_is_refused_and_not_repeated(string line)
    {
        CommandResult result = await ToolRun.ToEndAsync(line.Replace("URL", _container.Url));

        Assert.Equal(1, result.ExitCode);
        Assert.Contains("AZURE_STORAGE_SAS_TOKEN", result.Errors);
        Assert.DoesNotContain("hush", result.Output + result.Errors);
    }

    private async Task<TestBroker> BackUpAsync()
    {
        TestBroker broker = await TestBroker.StartAsync();
        await broker.CreateTopicAsync("orders");
        await ToolRun.OutputAsync($"console-producer --bootstrap-server 127.0.0.1:{broker.Port} --topic orders", "first\n");
        await ToolRun.OutputAsync($"backup --bootstrap-server 127.0.0.1:{broker.Port} --to {Store}");
        return broker;
    }
}
