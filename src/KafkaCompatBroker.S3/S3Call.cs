using Amazon.S3;

namespace KafkaCompatBroker.S3;

/// <summary>One request with its retries. It is cancelled when no byte has moved for a while, so a slow transfer may take long.</summary>
internal sealed class S3Call(AmazonS3Client client, CancellationTokenSource stall)
{
    public static readonly TimeSpan StallTimeout = TimeSpan.FromSeconds(30);

    public AmazonS3Client Client { get; } = client;

    public CancellationToken Token { get; } = stall.Token;

    /// <summary>Starts the timeout again.</summary>
    public void ExpectProgress() => stall.CancelAfter(StallTimeout);

    /// <summary>Stops the timeout while the call waits for something else than the store, such as the copy quota.</summary>
    public void PauseTimeout() => stall.CancelAfter(Timeout.InfiniteTimeSpan);
}
