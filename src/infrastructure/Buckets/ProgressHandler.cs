namespace KafkaCompatBroker.Buckets;

/// <summary>
/// Gives each HTTP request of a <see cref="BucketCall"/> its timeout, and receives the responses that the SDK parses. The SDK would not
/// tell that their bytes arrive: S3 sends blanks for minutes while it completes an upload.
/// </summary>
/// <param name="inspect">Sees each response before the SDK does.</param>
public sealed class ProgressHandler(Action<BucketCall, HttpResponseMessage>? inspect = null)
    : DelegatingHandler(BucketConnections.CreateHandler())
{
    // A page of a listing has 1,000 keys of at most 1,024 bytes.
    private const int BodyBytesMax = 16 * 1024 * 1024;

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        if (BucketCall.Current is not { } call) return await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        using StoreTimeout attempt = call.BeginAttempt(cancellationToken);
        HttpResponseMessage response = await base.SendAsync(request, attempt.Token).ConfigureAwait(false);
        call.ExpectProgress();
        inspect?.Invoke(call, response);
        if (call.ReadsBody && response.IsSuccessStatusCode) return response;
        using HttpContent received = response.Content;
        response.Content = new ByteArrayContent(await ReceiveAsync(received, call, attempt.Token).ConfigureAwait(false));
        foreach ((string name, var values) in received.Headers.NonValidated) response.Content.Headers.TryAddWithoutValidation(name, values);
        return response;
    }

    private static async Task<byte[]> ReceiveAsync(HttpContent content, BucketCall call, CancellationToken cancellation)
    {
        using Stream body = await content.ReadAsStreamAsync(cancellation).ConfigureAwait(false);
        using MemoryStream received = new();
        byte[] piece = new byte[4096];
        while (await body.ReadAsync(piece, cancellation).ConfigureAwait(false) is > 0 and var count)
        {
            call.ExpectProgress();
            received.Write(piece, 0, count);
            if (received.Length > BodyBytesMax) throw new IOException($"The response has more than {BodyBytesMax} bytes.");
        }

        return received.ToArray();
    }
}
