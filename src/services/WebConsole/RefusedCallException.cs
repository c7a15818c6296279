using System.Net;
using System.Text.Json.Nodes;
using KafkaCompatBroker.Client;
using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.WebConsole;

/// <summary>A call of the console is refused; the message tells the user why.</summary>
internal sealed class RefusedCallException(HttpStatusCode status, string message) : Exception(message)
{
    public HttpStatusCode Status { get; } = status;

    /// <summary>What the page needs to offer a way out.</summary>
    public JsonObject? Details { get; init; }

    /// <summary>Whether a broker has only stopped waiting.</summary>
    public bool IsTimeout { get; private init; }

    public static RefusedCallException Invalid(string message) => new(HttpStatusCode.BadRequest, message);

    public static RefusedCallException Forbidden(string message) => new(HttpStatusCode.Forbidden, message);

    /// <summary>A question for the user. The same call passes with the argument confirm.</summary>
    public static RefusedCallException Unconfirmed(string warning, JsonObject? details = null)
    {
        (details ??= [])["needs"] = "confirm";
        return new(HttpStatusCode.BadRequest, warning) { Details = details };
    }

    /// <summary>Whether an exception is an expected outcome of a call, which the user is told, and not a bug.</summary>
    public static bool IsRefusal(Exception cause) =>
        cause is RefusedCallException or WorkBudgetException || RequestFailures.IsNoResponse(cause);

    /// <summary>Turns the error code of a Kafka response into a refusal.</summary>
    public static void ThrowIfError(ErrorCode code, string? message = null, JsonObject? details = null)
    {
        if (code == ErrorCode.None) return;
        HttpStatusCode status = code switch
        {
            ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed =>
                HttpStatusCode.Forbidden,
            ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId or ErrorCode.GroupIdNotFound => HttpStatusCode.NotFound,
            _ => code.IsRetriable() ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.BadRequest,
        };
        throw new RefusedCallException(status, string.IsNullOrEmpty(message) ? code.Message() : message)
        {
            Details = details,
            IsTimeout = code == ErrorCode.RequestTimedOut,
        };
    }
}
