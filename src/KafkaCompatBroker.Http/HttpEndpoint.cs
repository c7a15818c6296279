using KafkaCompatBroker.Network;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Http;

/// <summary>
/// Answers HTTP requests of a listener: what the node is asked often and quickly on the socket callback, pages that take time aside.
/// </summary>
/// <param name="pages">Those of the node.</param>
/// <param name="sites">Others beside them, which are asked first.</param>
/// <param name="logger">Told of pages that fail.</param>
public sealed class HttpEndpoint(IHttpPages pages, IHttpSite[] sites, ILogger logger) : IConnectionHandler
{
    // Apart, so that a crowd at the console does not keep Prometheus out.
    private readonly PageBudget[] _ofSites = Array.ConvertAll(sites, static _ => new PageBudget());
    private readonly PageBudget _ofNode = new();

    private static HttpAnswer Busy => HttpAnswer.Of(503, "Too many pages are asked for at once.\n");

    public void OnOpened(Connection connection)
    {
        // Nothing is remembered of a peer.
    }

    public void OnClosed(Connection connection, CloseReason reason)
    {
        // Whoever writes for it finds the slot closed.
    }

    public bool OnFrame(Connection connection, ReadOnlyMemory<byte> frame)
    {
        // One page at a time: a peer that sends many requests at once does not have as many made.
        if (connection.OpenRequests > 0)
            return false;

        HttpRequest? request = HttpRequest.Read(frame.Span);
        ResponseSlot slot = connection.OpenSlot();
        slot.ReleaseFrame();
        if (request is null)
            Send(slot, null, HttpAnswer.Of(400, "This is no request for a page.\n"));
        else if (Array.FindIndex(sites, one => one.Serves(request)) is >= 0 and var site)
            Begin(slot, request, _ofSites[site], () => sites[site].AnswerAsync(request, connection));
        else if (request.Method is not ("GET" or "HEAD"))
            Send(slot, null, HttpAnswer.Of(405, "Only GET and HEAD are answered.\n"));
        else if (pages.Find(request) is { } answer)
            Send(slot, request, answer);
        else
            Begin(slot, request, _ofNode, () => pages.MakeAsync(request));
        return true;
    }

    private void Begin(ResponseSlot slot, HttpRequest request, PageBudget budget, Func<Task<HttpAnswer>> make)
    {
        if (budget.TryBegin())
            _ = Task.Run(() => MakeAsync(slot, request, budget, make));
        else
            Send(slot, request, Busy);
    }

    private async Task MakeAsync(ResponseSlot slot, HttpRequest request, PageBudget budget, Func<Task<HttpAnswer>> make)
    {
        HttpAnswer answer;
        try
        {
            answer = await make().ConfigureAwait(false);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            // Whatever cannot be measured costs this page only.
            HttpLog.PageFailed(logger, cause, request.Path);
            answer = HttpAnswer.Of(500, "The page could not be made; the log of the node says why.\n");
        }

        IDisposable? room = budget.End(answer.Body.Sum(static piece => (long)piece.Length));
        if (room is null)
            answer.Lease?.Dispose();
        Send(slot, request, room is null ? Busy : answer, room);
    }

    private static void Send(ResponseSlot slot, HttpRequest? request, HttpAnswer answer, IDisposable? room = null)
    {
        ResponseFrame frame = answer.ToFrame(request);
        if (room is not null)
            frame.AddLease(room);
        if (request is { KeepsConnection: true })
            slot.Complete(frame);
        else
            slot.CompleteAndClose(frame, CloseReason.ClosedByHandler);
    }
}
