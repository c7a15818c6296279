using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Client.Admin;

/// <summary>Finds the first error of any response: its own, or that of one of its parts.</summary>
public sealed class ResponseErrors : IErrorCounts
{
    private (ErrorCode Code, string? Text) _first;

    public static (ErrorCode Code, string? Text) First(IErrorResponse response)
    {
        ResponseErrors errors = new();
        response.CountErrors(errors);
        return errors._first;
    }

    void IErrorCounts.Add(ErrorCode code, string? message)
    {
        if (_first.Code == ErrorCode.None) _first = (code, message);
    }

    void IErrorCounts.AddSecondary(ErrorCode code)
    {
        // It does not mean that the request has failed.
    }
}
