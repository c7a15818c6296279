using KafkaCompatBroker.ObjectStorage.Objects;
using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Tools.CommandLine;

namespace KafkaCompatBroker.Tools.Mirrors;

/// <summary>kafka-broker check with the URL of a store. With a node's properties, the executable runs that command itself.</summary>
internal static class StoreCheckTool
{
    public const string Name = "check";

    // A connection string would otherwise be taken for a file, whose name an error repeats.
    private static readonly string[] Schemes =
        ["s3://", "https://", "http://", "DefaultEndpointsProtocol=", "AccountName=", "AccountKey=", "BlobEndpoint="];

    public static CommandGroup Commands { get; } = new(
        Name,
        new GroupCommand(
            " URL", "writes, reads, lists and deletes a test object in a bucket or a container", [CopyOptions.StoreConfig],
            static (context, operands, given) => Check(context, operands[0], given)));

    public static bool NamesStore(string[] arguments) =>
        arguments.Any(static word => Schemes.Any(scheme => word.StartsWith(scheme, StringComparison.OrdinalIgnoreCase)));

    private static void Check(ToolContext context, string url, GivenOptions given)
    {
        (BucketSettings bucket, string prefix) = StoreOptions.ReadBucket(context, url, given.Value(CopyOptions.StoreConfig.Name));
        using CancellationTokenSource timeout = new(TimeSpan.FromSeconds(StoreProbe.TimeoutSeconds));
        try
        {
            (string location, string? warning) = StoreProbe
                .RunAsync(bucket, probed => StoreOptions.OpenBucket(context, probed!), prefix, timeout.Token).GetAwaiter().GetResult();
            if (warning is not null) context.Out.WriteLine($"Warning: {warning}.");
            context.Out.WriteLine($"The store {location} works.");
        }
        catch (OperationCanceledException) when (timeout.IsCancellationRequested)
        {
            throw new ToolFailure($"The store did not respond within {StoreProbe.TimeoutSeconds} s.");
        }
    }
}
