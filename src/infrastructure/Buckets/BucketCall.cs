using KafkaCompatBroker.ObjectStorage.Settings;
using KafkaCompatBroker.Threading;

namespace KafkaCompatBroker.Buckets;

/// <summary>
/// The timeouts of one request with its retries. It is cancelled when no byte has moved for a while, so a slow transfer may take long.
/// </summary>
public sealed class BucketCall : IDisposable
{
    private static readonly AsyncLocal<BucketCall?> Running = new();

    private readonly BucketSettings _settings;
    private readonly StoreTimeout _whole;
    private readonly StoreTimeout _silence;
    private volatile StoreTimeout? _attempt;
    private TimeSpan _silenceMax;

    public BucketCall(BucketSettings settings, CancellationToken cancellation)
    {
        _settings = settings;
        _whole = new StoreTimeout(settings.CallTimeout, cancellation);
        _silence = new StoreTimeout(null, _whole.Token);
        AllowSilence(settings.SilenceMax);
        AllowSilence(settings.AttemptTimeout ?? TimeSpan.Zero);
    }

    /// <summary>The call for which the SDK is working. It passes nothing else of a request on to its HTTP client.</summary>
    public static BucketCall? Current => Running.Value;

    public CancellationToken Token => _silence.Token;

    /// <summary>Whether the caller reads the body of a successful response itself, and reports the progress.</summary>
    public bool ReadsBody { get; set; }

    /// <summary>Whether the last response has named a delete marker. The SDK's exceptions do not tell that.</summary>
    public bool HasDeleteMarker { get; set; }

    /// <summary>Makes this the current call for the rest of the calling asynchronous method.</summary>
    public void MakeCurrent() => Running.Value = this;

    public void AllowSilence(TimeSpan time)
    {
        if (time > _silenceMax) _silenceMax = time;
        ExpectProgress();
    }

    /// <summary>Starts the timeout of one HTTP request, after which the SDK retries.</summary>
    public StoreTimeout BeginAttempt(CancellationToken cancellation) => _attempt = new(_settings.AttemptTimeout, cancellation);

    /// <summary>Bytes have moved, or the wait for something else has ended.</summary>
    public void ExpectProgress()
    {
        _silence.Restart(_silenceMax);
        _whole.Resume();
        _attempt?.Resume();
    }

    /// <summary>Stops all timeouts while the call waits for the local disk or the copy quota.</summary>
    public void PauseTimeouts()
    {
        _silence.Pause();
        _whole.Pause();
        _attempt?.Pause();
    }

    /// <summary>Fills the whole destination from the body of a response.</summary>
    public async Task FillAsync(Stream body, Memory<byte> destination)
    {
        while (!destination.IsEmpty)
        {
            ExpectProgress();
            Memory<byte> piece = destination[..Math.Min(destination.Length, BulkWork.PieceBytes)];
            int count = await body.ReadAsync(piece, Token).ConfigureAwait(false);
            if (count == 0) throw new IOException("The response ended early.");
            BulkWork.Advance(count);
            destination = destination[count..];
        }
    }

    public void Dispose()
    {
        _silence.Dispose();
        _whole.Dispose();
    }
}
