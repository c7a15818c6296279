using KafkaCompatBroker.Http;
using KafkaCompatBroker.Metadata.Security;
using KafkaCompatBroker.RegistryClient;

namespace KafkaCompatBroker.WebConsole.Subjects;

/// <summary>The Schema Registry that the console uses, and the schemas that it has recently parsed. Thread-safe.</summary>
/// <param name="node">The node that serves the console.</param>
/// <param name="own">The node's registry; null if that is off.</param>
internal sealed class ConsoleRegistry(IConsoleNode node, IOwnRegistry? own) : IDisposable
{
    // An id can be deleted and then imported with another schema.
    private const long CachedMs = 60_000;

    private readonly Lock _gate = new();
    private (SchemaRegistryClient? Client, long EndsAtMs) _cache;

    // All users share one account there, so the console only reads from it.
    private readonly HttpRegistryTransport? _remote = node.Config.Registry is { ConsoleUrl: { } url } config
        ? new(url.AbsoluteUri, config.ConsoleUserInfo is { } user ? HttpRegistryTransport.Basic(user) : null, null, TimeSpan.FromSeconds(5))
        : null;

    /// <summary>The registry with a user's rights; null if the console has no registry.</summary>
    public RegistryLink? For(Principal user, HttpRequest request)
    {
        if ((_remote ?? own?.For(user, request)) is not { } transport) return null;
        lock (_gate)
        {
            if (node.MonotonicMs >= _cache.EndsAtMs)
            {
                _cache = (new(_remote ?? own!.Unrestricted, node.Time) { Work = node.SchemaWork }, node.MonotonicMs + CachedMs);
            }

            return new(transport, _cache.Client!, node.RightsOf(user, request.RemoteAddress), isRemote: _remote is not null);
        }
    }

    public void Dispose() => _remote?.Dispose();
}
