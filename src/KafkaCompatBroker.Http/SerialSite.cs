using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Http;

/// <summary>Has a site answer one request at a time, where making an answer takes far more memory than the answer has.</summary>
public sealed class SerialSite(IHttpSite site) : IHttpSite
{
    private Task _last = Task.CompletedTask;

    public bool Serves(HttpRequest request) => site.Serves(request);

    public async Task<HttpAnswer> AnswerAsync(HttpRequest request, Connection connection)
    {
        TaskCompletionSource done = new(TaskCreationOptions.RunContinuationsAsynchronously);
        try
        {
            await Interlocked.Exchange(ref _last, done.Task).ConfigureAwait(false);
            return await site.AnswerAsync(request, connection).ConfigureAwait(false);
        }
        finally
        {
            done.SetResult();
        }
    }
}
