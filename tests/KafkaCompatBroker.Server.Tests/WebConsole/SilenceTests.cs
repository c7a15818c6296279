using System.Net;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.WebConsole.Tests;

public sealed class SilenceTests
{
    private static readonly UnboundNode Node = new(null!, false, null!) { HasActiveController = true };

    [Theory]
    [InlineData(true, "Metadata: no response from a:1: timed out", "No response from a:1: timed out")]
    [InlineData(true, "a:1: connection refused", "a:1: connection refused")]
    [InlineData(true, "Metadata: ", "Metadata: ")]
    [InlineData(false, "Metadata: no response from a:1", "There is no active controller: start a majority of the voters.")]
    public void A_change_without_a_response_names_its_cause_and_may_still_take_effect(bool hasController, string cause, string words)
    {
        RefusedCallException refusal = Silence.OfChange(new IOException(cause), Node with { HasActiveController = hasController })!;

        Assert.Equal((HttpStatusCode.ServiceUnavailable, $"{words} The change may still take effect."), (refusal.Status, refusal.Message));
    }

    [Theory]
    [InlineData(ErrorCode.RequestTimedOut, true)]
    [InlineData(ErrorCode.NotController, false)]
    [InlineData(ErrorCode.None, false)]
    public void Of_the_errors_that_a_broker_sends_only_a_timeout_leaves_the_outcome_open(ErrorCode code, bool isOpen) =>
        Assert.Equal(isOpen, Silence.OfChange(Record.Exception(() => RefusedCallException.ThrowIfError(code)), Node) is not null);
}
