using KafkaCompatBroker.Protocol.Messages;
using KafkaCompatBroker.Protocol.Wire;

namespace KafkaCompatBroker.Metadata;

/// <summary>
/// The result of a command: the records to append, and the response to send once they are committed. Deciding changes no state; only
/// applying the records does.
/// </summary>
/// <param name="Records">Records in order; empty when nothing changes.</param>
/// <param name="Response">The response, valid once the records are committed and applied.</param>
public sealed record Decision<TResponse>(IReadOnlyList<IMessage> Records, TResponse Response)
{
    /// <summary>
    /// True when a reader must see all records or none. When false, they may be written in several batches. The command must then order
    /// them so that every prefix is valid by itself, and so that retrying the command produces the rest.
    /// </summary>
    public bool IsAtomic { get; init; } = true;

    /// <summary>
    /// The number of records that a validate-only command would write, so that it hits the same size limit as the real command.
    /// </summary>
    public int RecordsChecked { get; init; }

    /// <summary>A decision that changes nothing.</summary>
    public static Decision<TResponse> WithoutRecords(TResponse response) => new([], response);
}
