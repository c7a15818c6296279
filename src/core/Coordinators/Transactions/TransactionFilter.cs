using KafkaCompatBroker.Coordinators.Groups.Consumer;
using KafkaCompatBroker.Protocol.Messages;

namespace KafkaCompatBroker.Coordinators.Transactions;

/// <summary>The filters of a ListTransactions request.</summary>
public sealed class TransactionFilter
{
    private readonly HashSet<TransactionStatus> _statuses = [];
    private readonly HashSet<long> _producerIds;
    private readonly long _minDurationMs;
    private readonly bool _filtersByState;
    private readonly TopicPattern? _pattern;

    /// <exception cref="FormatException">The pattern is no regular expression: INVALID_REGULAR_EXPRESSION.</exception>
    public TransactionFilter(ListTransactionsRequest request)
    {
        List<string> unknown = [];
        foreach (string name in request.StateFilters)
        {
            if (Array.Find(Enum.GetValues<TransactionStatus>(), status => status.ToString() == name) is var status
                && status.ToString() == name)
            {
                _statuses.Add(status);
            }
            else
            {
                unknown.Add(name);
            }
        }

        UnknownStates = [.. unknown];
        _filtersByState = request.StateFilters.Length > 0;
        _producerIds = [.. request.ProducerIdFilters];
        _minDurationMs = request.DurationFilter;
        _pattern = string.IsNullOrEmpty(request.TransactionalIdPattern) ? null : TopicPattern.Parse(request.TransactionalIdPattern);
    }

    /// <summary>Names of states that do not exist.</summary>
    public string[] UnknownStates { get; }

    /// <summary>Whether a transaction is to be listed.</summary>
    /// <param name="state">The transaction.</param>
    /// <param name="wallClockMs">The time, Unix milliseconds.</param>
    public bool Matches(TransactionState state, long wallClockMs) =>
        (_producerIds.Count == 0 || _producerIds.Contains(state.ProducerId))
        && (!_filtersByState || _statuses.Contains(state.Status))
        && (_minDurationMs < 0 || wallClockMs - state.StartedMs > _minDurationMs)
        && (_pattern is null || _pattern.Matches(state.TransactionalId));
}
