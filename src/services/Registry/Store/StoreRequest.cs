using KafkaCompatBroker.Registry.Commands;

namespace KafkaCompatBroker.Registry.Store;

/// <summary>An authorized request, as the store runs it.</summary>
/// <param name="Decide">May be called more than once.</param>
/// <param name="Sender">Whose turn it takes.</param>
internal sealed record StoreRequest(Func<Catalog, Outcome> Decide, string Sender)
{
    /// <summary>Whether it is a look-up by id, which waits for no other kind of work.</summary>
    public bool IsLookUp { get; init; }

    /// <summary>Whether an outdated state may give the response. It may not tell that a deletion has nothing to delete.</summary>
    public bool MayBeStale { get; init; }

    /// <summary>Called once if records were sent, with whether they are known to be committed.</summary>
    public Action<Outcome, bool>? OnChange { get; init; }
}
