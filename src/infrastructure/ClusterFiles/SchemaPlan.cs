using System.Text.Json;
using KafkaCompatBroker.RegistryClient;
using KafkaCompatBroker.Schemas;
using KafkaCompatBroker.Threading;
using static KafkaCompatBroker.RegistryClient.SchemaRegistryClient;

namespace KafkaCompatBroker.ClusterFiles;

/// <summary>The differences between the files' schemas and a registry. A schema comes after those that it references.</summary>
public sealed class SchemaPlan(IRegistryTransport registry, IReadOnlyList<WantedSchema> schemas)
{
    // In a reference: the version that this plan will add.
    private const int Pending = int.MaxValue;

    private const string DefaultLevel = "BACKWARD";

    private readonly SchemaRegistryClient _client = new(registry, TimeProvider.System);
    private readonly Dictionary<string, WantedSchema> _wanted = schemas.ToDictionary(static schema => schema.Subject);

    // Null while a subject is being planned, and after an error.
    private readonly Dictionary<string, int?> _versions = [];
    private readonly OrderedDictionary<string, SchemaSource> _added = [];
    private readonly List<WantedSchema> _leveled = [];

    public List<PlannedChange> Changes { get; } = [];

    public List<string> Drift { get; } = [];

    public List<FileError> Errors { get; } = [];

    /// <exception cref="IOException">The registry does not respond.</exception>
    public async Task CompareAsync(CancellationToken token)
    {
        foreach (WantedSchema schema in schemas) await VisitAsync(schema, depth: 0, token).WithoutHostPool();
    }

    /// <exception cref="IOException">The registry does not respond, or refuses.</exception>
    public async Task ApplyAsync(CancellationToken token)
    {
        foreach (WantedSchema each in _leveled) await SubjectLevels.SetAsync(registry, each.Subject, each.Level!, token).WithoutHostPool();
        foreach ((string subject, SchemaSource planned) in _added)
        {
            IEnumerable<SchemaReference> references =
                planned.References.Select(each => each.Version == Pending ? each with { Version = _versions[each.Subject]!.Value } : each);
            SchemaSource source = planned with { References = [.. references] };
            await _client.RegisterAsync(subject, source, normalize: false, token).WithoutHostPool();
            _versions[subject] = VersionIn(await SendAsync("POST", PathOf(subject), source, token).WithoutHostPool())
                ?? throw new IOException($"{subject} was deleted meanwhile.");
        }
    }

    private static int? VersionIn(JsonElement? found) => found?.GetProperty("version").GetInt32();

    private static string? TextIn(JsonElement? json, string name) =>
        json?.TryGetProperty(name, out JsonElement text) == true ? $"{text}" : null;

    private async Task<int?> VisitAsync(WantedSchema schema, int depth, CancellationToken token)
    {
        if (_versions.TryGetValue(schema.Subject, out int? known)) return known;
        _versions[schema.Subject] = null;
        try
        {
            List<SchemaReference> references = [];
            foreach ((string name, string subject, int? given) in schema.References)
            {
                int? version = given ?? (_wanted.TryGetValue(subject, out WantedSchema? other) && depth < SchemaLimits.References
                    ? await VisitAsync(other, depth + 1, token).WithoutHostPool() : await LatestAsync(subject, token).WithoutHostPool());
                references.Add(new(name, subject, version
                    ?? throw new InvalidSchemaException($"It references {subject}, which is missing, has an error, or references it.")));
            }

            return _versions[schema.Subject] = await CompareAsync(schema, schema.Source with { References = references }, token)
                .WithoutHostPool();
        }
        catch (Exception problem) when (problem is InvalidSchemaException or RegistryRequestException)
        {
            Errors.Add(new(schema.Place, $"{schema.Subject}: {problem.Message}"));
            return null;
        }
    }

    private async Task<int> CompareAsync(WantedSchema schema, SchemaSource source, CancellationToken token)
    {
        string subject = schema.Subject;
        JsonElement? config = await SendAsync("GET", SubjectLevels.PathOf(subject), null, token).WithoutHostPool();

        // The registry would write the alias's target, which may be another team's.
        if (TextIn(config, "alias") is [_, ..] target) throw new InvalidSchemaException($"It is an alias. Name its target, {target}.");
        string? own = TextIn(config, "compatibilityLevel");
        bool setsLevel = schema.Level is not null && schema.Level != own;
        int? latest = await LatestAsync(subject, token).WithoutHostPool();
        if (setsLevel) await ChangeLevelAsync(schema, own, isNew: latest is null && own is null, token).WithoutHostPool();
        bool isResolved = source.References.All(static each => each.Version != Pending);
        if (latest is not null && isResolved
            && VersionIn(await SendAsync("POST", PathOf(subject), source, token).WithoutHostPool()) is { } found)
        {
            if (found != latest) Drift.Add($"The file of {subject} is its version {found}, and the latest is {latest}.");
            return found;
        }

        string path = $"/mode/{Uri.EscapeDataString(subject)}?defaultToGlobal=true";
        if (TextIn(await SendAsync("GET", path, null, token).WithoutHostPool(), "mode") is { } mode and not "READWRITE")
        {
            throw new InvalidSchemaException($"Its mode is {mode}, so it takes no new version.");
        }

        // The registry can judge only by the references and the level that it has already.
        ParsedSchema parsed = await _client.ParseNewAsync(source, FindPending, token).WithoutHostPool();
        string[] problems = latest is null ? []
            : isResolved && !setsLevel ? await _client.CheckAsync(subject, source, token).WithoutHostPool()
            : await CheckHereAsync(schema, parsed, token).WithoutHostPool();
        if (problems is not []) throw new InvalidSchemaException($"The file is incompatible. {string.Join(' ', problems)}");
        Changes.Add(new('+', "subject", subject, latest is null ? "its first version" : $"a version after {latest}"));
        _added[subject] = source;
        return Pending;

        SchemaSource? FindPending(SchemaReference reference) =>
            reference.Version == Pending ? _added.GetValueOrDefault(reference.Subject) : null;
    }

    private async Task ChangeLevelAsync(WantedSchema schema, string? own, bool isNew, CancellationToken token)
    {
        // Nobody relies on the level of a subject that does not exist yet.
        string? before = isNew ? null : own ?? TextIn(await ConfigInEffectAsync(schema, token).WithoutHostPool(), "compatibilityLevel");
        bool isLower = !isNew && CompatibilityRule.Of(schema.Level!, null).IsLooserThan(CompatibilityRule.Of(before ?? DefaultLevel, null));
        string detail = $"compatibility {own ?? (before is null ? "(default)" : $"{before} (default)")} -> {schema.Level}";
        _leveled.Add(schema);
        Changes.Add(new('~', "subject", schema.Subject, detail, isLower ? "allows incompatible versions" : null));
    }

    private Task<JsonElement?> ConfigInEffectAsync(WantedSchema schema, CancellationToken token) =>
        SendAsync("GET", $"{SubjectLevels.PathOf(schema.Subject)}?defaultToGlobal=true", null, token);

    private async Task<string[]> CheckHereAsync(WantedSchema schema, ParsedSchema parsed, CancellationToken token)
    {
        string path = PathOf(schema.Subject);
        JsonElement? config = await ConfigInEffectAsync(schema, token).WithoutHostPool();
        var rule = CompatibilityRule.Of(
            schema.Level ?? TextIn(config, "compatibilityLevel") ?? DefaultLevel, TextIn(config, "compatibilityPolicy"));
        JsonElement? versions = await SendAsync("GET", $"{path}/versions", null, token).WithoutHostPool();
        foreach (int version in rule.Choose(versions?.EnumerateArray().Select(static each => each.GetInt32()) ?? []))
        {
            if (await SendAsync("GET", $"{path}/versions/{version}", null, token).WithoutHostPool() is not { } stored) continue;
            ParsedSchema older = await _client.GetSchemaAsync(stored.GetProperty("id").GetInt32(), ContextOf(schema.Subject), token)
                .WithoutHostPool();
            IReadOnlyList<Incompatibility> found = parsed.CompareWith(older, rule.Direction, rule.Policy);
            if (found.Count > 0) return Incompatibility.SentencesIn(string.Join(' ', found));
        }

        return [];
    }

    private async Task<int?> LatestAsync(string subject, CancellationToken token) =>
        VersionIn(await SendAsync("GET", $"{PathOf(subject)}/versions/latest", null, token).WithoutHostPool());

    /// <summary>Null only if the registry itself says that there is no such thing.</summary>
    private async Task<JsonElement?> SendAsync(string method, string path, SchemaSource? source, CancellationToken token)
    {
        RegistryResponse response = await registry.SendAsync(method, path, source is null ? null : RegistryJson.Write(source), token)
            .WithoutHostPool();
        try
        {
            return RegistryJson.Read(response, static json => Tuple.Create(json.Clone())).Item1;
        }
        catch (RegistryRequestException refusal) when (refusal.ErrorCode is >= 40400 and < 40500)
        {
            return null;
        }
    }
}
