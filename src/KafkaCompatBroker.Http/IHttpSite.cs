using KafkaCompatBroker.Network;

namespace KafkaCompatBroker.Http;

/// <summary>Pages that share the endpoint of a node with its metrics.</summary>
public interface IHttpSite
{
    /// <summary>Whether a request is for it. On the socket callback.</summary>
    bool Serves(HttpRequest request);

    /// <summary>Answers one that is, on a thread of the pool.</summary>
    Task<HttpAnswer> AnswerAsync(HttpRequest request, Connection connection);
}
