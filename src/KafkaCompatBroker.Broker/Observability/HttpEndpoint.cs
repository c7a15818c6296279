using System.Net;
using KafkaCompatBroker.Network;
using Microsoft.Extensions.Logging;

namespace KafkaCompatBroker.Broker.Observability;

/// <summary>
/// Answers HTTP requests of a listener: what the node is asked often and quickly on the socket callback, pages that take time aside.
/// </summary>
internal sealed class HttpEndpoint(NodePages pages, ILogger logger) : IConnectionHandler
{
    /// <summary>Pages beside those of the node, which are asked first.</summary>
    public IReadOnlyList<IHttpSite> Sites { get; init; } = [];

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
        else if (Sites.FirstOrDefault(one => one.Serves(request)) is { } site)
            _ = Task.Run(() => MakeAsync(slot, request, () => site.AnswerAsync(request, (IPEndPoint)connection.RemoteAddress)));
        else if (request.Method is not ("GET" or "HEAD"))
            Send(slot, null, HttpAnswer.Of(405, "Only GET and HEAD are answered.\n"));
        else if (pages.Find(request) is { } answer)
            Send(slot, request, answer);
        else
            _ = Task.Run(() => MakeAsync(slot, request, () => pages.MakeAsync(request)));
        return true;
    }

    private async Task MakeAsync(ResponseSlot slot, HttpRequest request, Func<Task<HttpAnswer>> make)
    {
        HttpAnswer answer;
        try
        {
            answer = await make().ConfigureAwait(false);
        }
        catch (Exception cause) when (cause is not OutOfMemoryException)
        {
            // Whatever cannot be measured costs this page only.
            BrokerLog.PageFailed(logger, cause, request.Path);
            answer = HttpAnswer.Of(500, "The page could not be made; the log of the node says why.\n");
        }

        Send(slot, request, answer);
    }

    private static void Send(ResponseSlot slot, HttpRequest? request, HttpAnswer answer)
    {
        ResponseFrame frame = answer.ToFrame(request);
        if (request is { KeepsConnection: true })
            slot.Complete(frame);
        else
            slot.CompleteAndClose(frame, CloseReason.ClosedByHandler);
    }
}
