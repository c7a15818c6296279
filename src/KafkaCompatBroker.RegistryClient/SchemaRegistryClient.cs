using System.Runtime.ExceptionServices;
using System.Text.Json;
using KafkaCompatBroker.Schemas;

namespace KafkaCompatBroker.RegistryClient;

/// <summary>A schema with its id in the registry.</summary>
public sealed record RegisteredSchema(int Id, ParsedSchema Schema);

/// <summary>
/// Fetches and registers schemas. Threads may share it. Its methods throw <see cref="IOException"/> when the registry does not respond or
/// refuses (<see cref="RegistryRequestException"/>), and <see cref="InvalidSchemaException"/> for a schema that cannot be parsed.
/// </summary>
public sealed class SchemaRegistryClient(IRegistryTransport transport, TimeProvider time)
{
    private const int CachedSchemasMax = 1000;
    private const int CachedTextLengthMax = SchemaLimits.TotalTextLength;

    /// <summary>Without this, every record with an unknown id would cost a request, and a timeout while the registry is down.</summary>
    private static readonly TimeSpan FailureLifetime = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();

    /// <summary>The oldest entry is the first.</summary>
    private readonly OrderedDictionary<int, Entry> _cache = [];

    private long _cachedTextLength;

    /// <summary>The schema of an id, from the cache if possible: an id never changes its meaning.</summary>
    public async ValueTask<ParsedSchema> GetSchemaAsync(int id, CancellationToken cancellation = default)
    {
        Entry? entry;
        lock (_lock) entry = _cache.GetValueOrDefault(id);
        if (entry is null || (entry.Failure is not null && time.GetElapsedTime(entry.Timestamp) >= FailureLifetime))
        {
            entry = await LoadAsync(id, cancellation).ConfigureAwait(false);
            Remember(id, entry);
        }

        entry.Failure?.Throw();
        return entry.Schema!;
    }

    /// <summary>A version of a subject, or its latest. The registry is always asked for the id.</summary>
    public async Task<RegisteredSchema> GetVersionAsync(string subject, int? version, CancellationToken cancellation = default)
    {
        string path = $"{PathOf(subject)}/versions/{(version is null ? "latest" : $"{version}")}";
        int id = await SendForIdAsync("GET", path, null, cancellation).ConfigureAwait(false);

        // The id exists, so a recent failure to fetch it is out of date.
        lock (_lock)
        {
            if (_cache.GetValueOrDefault(id)?.Failure is not null) _cache.Remove(id);
        }

        return new RegisteredSchema(id, await GetSchemaAsync(id, cancellation).ConfigureAwait(false));
    }

    /// <summary>Registers a schema under a subject unless it is there, and returns its id.</summary>
    public Task<int> RegisterAsync(string subject, SchemaSource source, bool normalize, CancellationToken cancellation = default) =>
        SendForIdAsync("POST", $"{PathOf(subject)}/versions{(normalize ? "?normalize=true" : "")}", source, cancellation);

    /// <summary>The id of a schema that is registered under a subject.</summary>
    public Task<int> LookUpAsync(string subject, SchemaSource source, bool normalize, CancellationToken cancellation = default) =>
        SendForIdAsync("POST", $"{PathOf(subject)}{(normalize ? "?normalize=true" : "")}", source, cancellation);

    /// <summary>Parses a schema with the references that it has in the registry.</summary>
    public async Task<ParsedSchema> ParseAsync(SchemaSource source, CancellationToken cancellation = default) =>
        (await ResolveAsync(source, cancellation).ConfigureAwait(false)).Schema!;

    private static string PathOf(string subject) => $"/subjects/{Uri.EscapeDataString(subject)}";

    private async Task<Entry> LoadAsync(int id, CancellationToken cancellation)
    {
        try
        {
            SchemaSource source = await FetchAsync($"/schemas/ids/{id}", cancellation).ConfigureAwait(false);
            return await ResolveAsync(source, cancellation).ConfigureAwait(false);
        }
        catch (Exception problem) when (problem is IOException or InvalidSchemaException)
        {
            return new Entry(null, ExceptionDispatchInfo.Capture(problem), TextLength: 0, time.GetTimestamp());
        }
    }

    private async Task<Entry> ResolveAsync(SchemaSource source, CancellationToken cancellation)
    {
        Dictionary<SchemaReference, SchemaSource> fetched = [];
        Queue<SchemaReference> pending = new(source.References);
        long length = source.Text.Length;
        while (pending.TryDequeue(out SchemaReference? reference))
        {
            if (fetched.ContainsKey(reference)) continue;
            if (fetched.Count + pending.Count > 10 * SchemaLimits.References || fetched.Count >= SchemaLimits.References
                || length > SchemaLimits.TotalTextLength)
            {
                throw new InvalidSchemaException("The schema has too many or too large references.") { IsTooLarge = true };
            }

            string path = $"{PathOf(reference.Subject)}/versions/{reference.Version}?deleted=true";
            SchemaSource referenced = fetched[reference] = await FetchAsync(path, cancellation).ConfigureAwait(false);
            length += referenced.Text.Length;
            foreach (SchemaReference next in referenced.References.Where(next => !fetched.ContainsKey(next))) pending.Enqueue(next);
        }

        return new Entry(SchemaParser.Parse(source, fetched.GetValueOrDefault, SchemaOrigin.Stored), null, length, Timestamp: 0);
    }

    private async Task<SchemaSource> FetchAsync(string path, CancellationToken cancellation) =>
        RegistryJson.Read(await transport.SendAsync("GET", path, null, cancellation).ConfigureAwait(false), RegistryJson.Source);

    private async Task<int> SendForIdAsync(string method, string path, SchemaSource? source, CancellationToken cancellation)
    {
        byte[]? body = source is null ? null : RegistryJson.Write(source);
        RegistryResponse response = await transport.SendAsync(method, path, body, cancellation).ConfigureAwait(false);
        return RegistryJson.Read(response, static (JsonElement json) => Tuple.Create(json.GetProperty("id").GetInt32())).Item1;
    }

    private void Remember(int id, Entry entry)
    {
        lock (_lock)
        {
            if (_cache.Remove(id, out Entry? replaced)) _cachedTextLength -= replaced.TextLength;
            _cache.Add(id, entry);
            _cachedTextLength += entry.TextLength;
            while (_cache.Count > CachedSchemasMax || _cachedTextLength > CachedTextLengthMax)
            {
                _cachedTextLength -= _cache.GetAt(0).Value.TextLength;
                _cache.RemoveAt(0);
            }
        }
    }

    private sealed record Entry(ParsedSchema? Schema, ExceptionDispatchInfo? Failure, long TextLength, long Timestamp);
}
